package io.stoker.simulator.workload;

import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;

/// A workload each of whose jobs is an array: its tasks are alike and run equally long.
///
/// @param inner the jobs
/// @param rules the tasks of each of them, and how many may run at once
public record ArrayArrivals(ArrivalSource inner, ArrayRules rules) implements ArrivalSource {

    @Override
    public Arrivals arrivals(long seed, long gpuCapacityMilli) {
        return new Arrayed(inner.arrivals(seed, gpuCapacityMilli), rules);
    }

    private record Arrayed(Arrivals jobs, ArrayRules rules) implements SimulatedJobs.Rewritten {

        @Override
        public JobSpec spec(int index, long startAt) {
            return jobs.spec(index, startAt).withArray(rules);
        }
    }
}
