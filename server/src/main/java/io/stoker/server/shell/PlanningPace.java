package io.stoker.server.shell;

/// When the loops of a large cluster may run. A cycle blocks the brain's thread, so requests that
/// are under way finish first.
final class PlanningPace {
    /// Waiting jobs and nodes together. Below it, a reply shows the result of the cycle that it
    /// caused.
    static final int LARGE = 2_000;

    private static final long MAX_DELAY_NANOS = 200_000_000;

    /// What a cycle does before it pauses, so that it gets on under a steady stream of requests.
    private static final long SLICE_STEPS = 2_000;

    private long dueSinceNanos;
    private boolean due;

    /// {@return how long loops that are due must still wait}
    long waitNanos(long now, boolean requestsOpen) {
        if (!due) {
            due = true;
            dueSinceNanos = now;
        }
        return requestsOpen ? dueSinceNanos + MAX_DELAY_NANOS - now : 0;
    }

    static boolean pauses(long steps, boolean requestsOpen) {
        return requestsOpen && steps >= SLICE_STEPS;
    }

    void ran() {
        due = false;
    }
}
