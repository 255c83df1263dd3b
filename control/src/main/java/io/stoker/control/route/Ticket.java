package io.stoker.control.route;

import org.jspecify.annotations.Nullable;

/// One request, from its arrival at a [ServiceRouter] until it is finished or refused.
///
/// @param <T> the caller's own record of the request
public final class Ticket<T> {
    final long id;
    final long arrivedAt;
    final long[] blocks;
    final String caller;
    private final T request;

    /// Where it is open now.
    @Nullable Replica replica;

    /// The replica of the previous try, which the next one avoids.
    @Nullable Replica previous;

    /// The breaker's generation when this try began.
    long generation;

    long retryAt;
    int tries;
    boolean over;

    Ticket(long id, long arrivedAt, T request, String caller, long[] blocks) {
        this.caller = caller;
        this.id = id;
        this.arrivedAt = arrivedAt;
        this.request = request;
        this.blocks = blocks;
    }

    public T request() {
        return request;
    }

    public long arrivedAt() {
        return arrivedAt;
    }

    /// {@return how often it has been sent}
    public int tries() {
        return tries;
    }
}
