package io.stoker.control.route;

/// Keeps a part of a backlog in the queue for the replicas that are started for it. A request that
/// an engine has queued cannot move to another replica.
final class Backlog {
    static final int NO_LIMIT = Integer.MAX_VALUE;

    /// Time for the autoscaler to see a burst and place replicas for it.
    private static final long ORDER_MILLIS = 8_000;

    /// A replica always gets this multiple of its target, which is where the autoscaler acts at
    /// once.
    private static final int TARGETS = 2;

    private static final int MIN_LIMIT = 4;

    private long orderedAt = Long.MAX_VALUE;

    /// Whether the queue has requests from a time without a ready replica.
    private boolean cold;

    /// {@return how many requests one replica may have open}
    ///
    /// @param demand open and waiting requests
    int limit(long now, Targets targets, int demand, boolean queued) {
        Targets.Growth growth = targets.growth();
        int ready = targets.revisions().size() - growth.unread();
        cold = ready == 0 || cold && queued;
        int min = Math.max(MIN_LIMIT, (int) Math.ceil(TARGETS * growth.concurrency()));
        boolean burst = growth.concurrency() > 0 && demand > (long) min * ready;
        orderedAt = burst ? Math.min(orderedAt, now + ORDER_MILLIS) : Long.MAX_VALUE;
        int expected =
                burst && now < orderedAt
                        ? growth.max()
                        : ready + growth.starting() + growth.unread();
        return expected > ready && (burst || cold)
                ? Math.max(min, Math.ceilDiv(demand, expected))
                : NO_LIMIT;
    }

    /// {@return when the limit rises by itself}
    long wakeAt(long now) {
        return orderedAt > now ? orderedAt : Long.MAX_VALUE;
    }
}
