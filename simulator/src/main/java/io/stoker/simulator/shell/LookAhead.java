package io.stoker.simulator.shell;

import io.stoker.control.state.ClusterState;
import io.stoker.scheduler.job.Endings;
import io.stoker.simulator.engine.EventQueue;
import io.stoker.simulator.fleet.SimulatedFleet;

/// Has what the next workers' ends need fetched from memory ahead of time, see [Endings]. A run is
/// the same with and without it.
final class LookAhead {
    /// With fewer events waiting, all that a run needs stays in the caches.
    private static final int LEAST_WAITING = 2_048;

    private static final long LONGEST_SPAN_MILLIS = 3_600_000;
    private final long[] codes = new long[Endings.MOST];
    private final Endings soon = new Endings();

    /// How far it looks; follows the rate of events, so that it finds a quarter to all of what
    /// fits.
    private long spanMillis = 1;

    private long seenUntil;

    /// {@return whether time has passed all that was looked at, and looking pays}
    boolean due(long now, EventQueue queue) {
        return now > seenUntil && queue.size() >= LEAST_WAITING;
    }

    void look(
            long now,
            EventQueue queue,
            SimulatedFleet fleet,
            ClusterState state,
            Observer observer) {
        seenUntil = now + spanMillis;
        int count = queue.peek(seenUntil, codes);
        if (count == codes.length) {
            spanMillis = Math.max(1, spanMillis / 2);
        } else if (count < codes.length / 4) {
            spanMillis = Math.min(LONGEST_SPAN_MILLIS, spanMillis * 2);
        }
        soon.clear();
        fleet.prefetch(codes, count, soon);
        state.prefetch(soon);
        observer.prefetch(soon);
    }
}
