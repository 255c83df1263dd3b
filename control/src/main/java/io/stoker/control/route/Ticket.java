package io.stoker.control.route;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One request, from its arrival at a [ServiceRouter] until it is finished or refused.
///
/// @param <T> the caller's own record of the request
public final class Ticket<T> {
    static final Comparator<Ticket<?>> BY_ARRIVAL = Comparator.comparingLong(one -> one.id);

    /// A try that counts against a replica, with the generation of its breaker.
    record Failure(Replica replica, long generation) {}

    final long id;
    final long arrivedAt;
    final Demand demand;

    /// Requests of one line leave the queue in order.
    final String line;

    final List<Failure> failures = new ArrayList<>(0);
    private final T request;

    /// Where it is open now.
    @Nullable Replica replica;

    /// The replica of the previous try, which the next one avoids.
    @Nullable Replica previous;

    /// The breaker's generation when this try began.
    long generation;

    /// Whether the replica had no open request when this try began, and whether it may have had
    /// those of another user.
    boolean alone;

    boolean behindOthers;

    /// Whether a canary and the stable revision could both have taken this try, and whether it was
    /// drawn for an ejected canary.
    boolean compared;

    boolean diverted;
    boolean begun;

    /// Whether its user's share counts it as open.
    boolean counted;

    long sentAt;
    long retryAt;
    int tries;

    /// Those of the tries that do not count against `retries`.
    int connectTimeouts;

    boolean over;

    Ticket(long id, long arrivedAt, T request, Demand demand) {
        this.demand = demand;
        String only = demand.only().name();
        this.line = only.isEmpty() ? demand.caller() : demand.caller() + " " + only;
        this.id = id;
        this.arrivedAt = arrivedAt;
        this.request = request;
    }

    boolean accepts(Replica candidate) {
        return demand.only().epochs().test(candidate.epoch);
    }

    /// {@return false if an earlier try has failed there too} A request counts once.
    boolean failedAt(Replica failed) {
        return failures.stream().noneMatch(one -> one.replica() == failed)
                && failures.add(new Failure(failed, generation));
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
