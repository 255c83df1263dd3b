package io.stoker.control.route;

/// Keeps requests from a replica: for a second, and twice as long after each further opening. Then
/// it is half open until the replica answers.
final class CircuitBreaker {
    private static final long MIN_OPEN_MILLIS = 1_000;
    static final long MAX_OPEN_MILLIS = 30_000;

    private int openings;
    private long openUntilAt;

    /// Changes with each opening, so that requests which fail together open it once.
    private long generation;

    BreakerState state(long now) {
        if (openings == 0) {
            return BreakerState.CLOSED;
        }
        return now < openUntilAt ? BreakerState.OPEN : BreakerState.HALF_OPEN;
    }

    boolean admits(long now) {
        return openings == 0 || now >= openUntilAt;
    }

    /// {@return how often it has opened since it was closed}
    int openings() {
        return openings;
    }

    long openUntilAt() {
        return openUntilAt;
    }

    long generation() {
        return generation;
    }

    void close() {
        openings = 0;
    }

    void open(long now) {
        openUntilAt = now + pauseMillis(openings++);
        generation++;
    }

    static long pauseMillis(int repeats) {
        return Math.min(MAX_OPEN_MILLIS, MIN_OPEN_MILLIS << Math.min(repeats, 10));
    }
}
