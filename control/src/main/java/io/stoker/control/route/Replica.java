package io.stoker.control.route;

/// What one router knows about one replica.
final class Replica {
    final long epoch;
    final CircuitBreaker breaker = new CircuitBreaker();
    final PrefixTable prefixes = new PrefixTable();
    int open;

    /// Requests that it got lately; the balancer halves the count at intervals.
    int recent;

    long succeededAt = Long.MIN_VALUE;

    Replica(long epoch) {
        this.epoch = epoch;
    }
}
