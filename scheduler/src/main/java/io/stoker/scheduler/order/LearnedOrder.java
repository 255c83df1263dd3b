package io.stoker.scheduler.order;

import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.network.Chooser;

/// The order `learned`. Jobs wait as under `srsf`, which also decides who may be preempted; in each
/// cycle the chooser says which of the first few is tried next.
public record LearnedOrder(Chooser chooser) implements Order {
    private static final Order BASE = new ShortestRemainingService();

    @Override
    public long major(PendingJob job) {
        return BASE.major(job);
    }

    @Override
    public long minor(PendingJob job) {
        return BASE.minor(job);
    }
}
