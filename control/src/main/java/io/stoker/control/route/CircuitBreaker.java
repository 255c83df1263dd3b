package io.stoker.control.route;

/// Keeps requests from a replica after five failures in a row or one failed connection: for a
/// second, and twice as long after each failed probe.
final class CircuitBreaker {
    private static final int MAX_FAILURES = 5;
    private static final long MIN_OPEN_MILLIS = 1_000;
    private static final long MAX_OPEN_MILLIS = 30_000;

    private int failures;
    private int openings;
    private long openUntilAt;
    private boolean probing;

    /// Changes with the state, so that a request from before an opening is not taken for the probe.
    private long generation;

    BreakerState state(long now) {
        if (openings == 0) {
            return BreakerState.CLOSED;
        }
        return now < openUntilAt ? BreakerState.OPEN : BreakerState.HALF_OPEN;
    }

    boolean admits(long now) {
        return openings == 0 || now >= openUntilAt && !probing;
    }

    /// {@return how often it has opened since the last success}
    int openings() {
        return openings;
    }

    long openUntilAt() {
        return openUntilAt;
    }

    /// {@return the generation to pass to `end`}
    long begin() {
        probing = openings > 0;
        return generation;
    }

    void end(long now, long begunIn, Result result) {
        if (begunIn != generation) {
            return;
        }
        probing = false;
        switch (result) {
            case SUCCESS -> {
                failures = 0;
                openings = 0;
            }
            case FAILURE, ERROR -> {
                if (openings > 0 || ++failures >= MAX_FAILURES) {
                    open(now);
                }
            }
            case UNREACHABLE -> open(now);
            case NEUTRAL, BUSY -> {}
        }
    }

    private void open(long now) {
        openUntilAt = now + Math.min(MAX_OPEN_MILLIS, MIN_OPEN_MILLIS << Math.min(openings, 10));
        openings++;
        generation++;
    }
}
