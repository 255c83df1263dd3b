package io.stoker.simulator.workload;

import io.stoker.model.JobSpec;

/// The workload of an experiment that has only services.
public enum NoArrivals implements Arrivals, ArrivalSource {
    INSTANCE;

    @Override
    public Arrivals arrivals(long seed, long gpuCapacityMilli) {
        return this;
    }

    @Override
    public int count() {
        return 0;
    }

    @Override
    public long atMillis(int index) {
        throw new IndexOutOfBoundsException(index);
    }

    @Override
    public JobSpec spec(int index, long startAt) {
        throw new IndexOutOfBoundsException(index);
    }
}
