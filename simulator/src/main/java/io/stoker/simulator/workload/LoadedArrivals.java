package io.stoker.simulator.workload;

import io.stoker.model.JobSpec;
import io.stoker.scheduler.score.WorkMix;
import java.util.Optional;

/// Jobs of another source, that come so much faster or slower that they offer the cluster a given
/// load: `sum of GPUs * run time = load * GPUs of the cluster * time until the last one comes`.
///
/// The load is met in each run, not only in the mean over seeds: where a few long jobs are most of
/// the work, drawn run times alone would offer one seed far more than another.
///
/// @param source jobs that say how long they run, without deadlines: those would not move along
/// @param load part of the cluster's GPUs that the work would keep busy, such as 0.95
public record LoadedArrivals(ArrivalSource source, double load) implements ArrivalSource {

    public LoadedArrivals {
        if (!(load > 0)) {
            throw new IllegalArgumentException("load: expected more than 0, found " + load);
        }
    }

    @Override
    public Arrivals arrivals(long seed, long gpuCapacityMilli) {
        Arrivals jobs = source.arrivals(seed, gpuCapacityMilli);
        long last = jobs.count() == 0 ? 0 : jobs.atMillis(jobs.count() - 1);
        double factor =
                last == 0 || gpuCapacityMilli == 0
                        ? 1
                        : work(jobs) / (load * gpuCapacityMilli) / last;
        return new Loaded(jobs, factor);
    }

    /// {@return what all jobs take: thousandths of a GPU times milliseconds}
    static double work(Arrivals jobs) {
        double work = 0;
        for (int i = 0; i < jobs.count(); i++) {
            work += jobs.work(i);
        }
        return work;
    }

    private record Loaded(Arrivals jobs, double factor) implements Arrivals {

        @Override
        public int count() {
            return jobs.count();
        }

        @Override
        public long atMillis(int index) {
            return Math.round(jobs.atMillis(index) * factor);
        }

        @Override
        public JobSpec spec(int index, long startAt) {
            return jobs.spec(index, startAt);
        }

        @Override
        public Optional<WorkMix> foreseen() {
            return jobs.foreseen();
        }
    }
}
