package io.stoker.simulator.workload;

import io.stoker.model.ArrayRules;
import io.stoker.model.JobSpec;
import io.stoker.scheduler.score.WorkMix;
import java.util.Optional;

/// A workload each of whose jobs is an array: its tasks are alike and run equally long.
///
/// @param inner the jobs
/// @param rules the tasks of each of them, and how many may run at once
public record ArrayArrivals(ArrivalSource inner, ArrayRules rules) implements ArrivalSource {

    @Override
    public Arrivals arrivals(long seed, long gpuCapacityMilli) {
        return new Arrayed(inner.arrivals(seed, gpuCapacityMilli), rules);
    }

    private record Arrayed(Arrivals jobs, ArrayRules rules) implements Arrivals {

        @Override
        public int count() {
            return jobs.count();
        }

        @Override
        public long atMillis(int index) {
            return jobs.atMillis(index);
        }

        @Override
        public JobSpec spec(int index, long startAt) {
            return jobs.spec(index, startAt).withArray(rules);
        }

        @Override
        public Optional<WorkMix> foreseen() {
            return jobs.foreseen();
        }
    }
}
