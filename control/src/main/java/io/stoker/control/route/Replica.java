package io.stoker.control.route;

import java.util.LinkedHashMap;

/// What one router knows about one replica.
final class Replica {
    /// How long one caller's success excuses the errors of another.
    private static final long WITNESS_MILLIS = 5_000;

    /// How long other replicas are preferred after it has declined a request.
    private static final long BUSY_MILLIS = 250;

    final long epoch;
    final CircuitBreaker breaker = new CircuitBreaker();
    final PrefixTable prefixes = new PrefixTable();
    int open;

    /// Requests that it got lately; the balancer halves the count at intervals.
    int recent;

    long succeededAt = Long.MIN_VALUE;
    long busyUntilAt = Long.MIN_VALUE;

    /// The last two callers whose last request succeeded, with its time.
    private final LinkedHashMap<String, Long> witnesses = new LinkedHashMap<>();

    Replica(long epoch) {
        this.epoch = epoch;
    }

    void ended(long now, Ticket<?> ticket, Result result) {
        open--;
        boolean excused = false;
        switch (result) {
            case SUCCESS -> {
                succeededAt = now;
                witnesses.putLast(ticket.caller, now);
                if (witnesses.size() > 2) {
                    witnesses.pollFirstEntry();
                }
            }
            case BUSY -> busyUntilAt = now + BUSY_MILLIS;
            // One caller whose requests cause errors must not eject replicas for all.
            case ERROR -> {
                witnesses.remove(ticket.caller);
                excused = witnesses.values().stream().anyMatch(at -> now - at < WITNESS_MILLIS);
            }
            case NEUTRAL, FAILURE, UNREACHABLE -> {}
        }
        breaker.end(now, ticket.generation, excused ? Result.NEUTRAL : result);
    }
}
