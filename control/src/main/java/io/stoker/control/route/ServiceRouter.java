package io.stoker.control.route;

import io.stoker.control.service.GatewayReport;
import io.stoker.model.RouteRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Decides, for one service in one gateway, which request goes to which replica and when.
///
/// The owner calls [#update] when the endpoints change, [#arrive] for each request, [#finish] or
/// [#retry] when a try ends, and [#wake] at [#wakeAt], which any call may change. Decisions reach
/// the [Listener] from within these calls. Times are milliseconds, and replicas are named by the
/// epoch of their attempt.
///
/// @param <T> the owner's record of a request
public final class ServiceRouter<T> {
    /// A request outwaits one opening of a breaker, or the news that the last replica has died.
    private static final long EJECTED_WAIT_MILLIS = 2_000;

    private static final long HEALTHY_MILLIS = 60_000;
    private static final int FAILING_OPENINGS = 3;

    /// Carries out the decisions. It may call the router.
    public interface Listener<T> {
        /// Asks to send the request to a replica, and to call `finish` or `retry` afterwards.
        void send(Ticket<T> ticket, long epoch);

        /// Asks to answer the request with an error. The ticket is finished.
        void refuse(Ticket<T> ticket, Refusal reason, long retryAfterMillis);
    }

    /// A ready replica as this router sees it.
    public record ReplicaLoad(long epoch, int open, BreakerState breaker) {}

    private final String service;
    private final Listener<T> listener;
    private final Balancer balancer = new Balancer();
    private final RateLimiter limiter = new RateLimiter();
    private final RetryBudget budget;
    private final LoadMeter meter;
    private final TreeMap<Long, Replica> draining = new TreeMap<>();
    private final TreeSet<Ticket<T>> queue = new TreeSet<>(Comparator.comparingLong(one -> one.id));
    private final TreeSet<Ticket<T>> backoffs =
            new TreeSet<>(
                    Comparator.<Ticket<T>>comparingLong(one -> one.retryAt)
                            .thenComparingLong(one -> one.id));
    private List<Replica> replicas = List.of();
    private RouteRules rules;
    private long nextId;
    private long steppedAt;
    private int open;
    private boolean stepping;
    private boolean deleted;
    private boolean urgent;

    /// @param seed of the jitter between retries
    public ServiceRouter(
            long now, String service, RouteRules rules, long seed, Listener<T> listener) {
        this.service = service;
        this.rules = rules;
        this.listener = listener;
        this.budget = new RetryBudget(seed);
        this.meter = new LoadMeter(now);
    }

    /// Sets the rules and the ready replicas. Any other replica drains: it gets no new request.
    public void update(long now, RouteRules rules, Collection<Long> epochs) {
        this.rules = rules;
        deleted = false;
        replicas.forEach(replica -> draining.put(replica.epoch, replica));
        List<Replica> ready = new ArrayList<>();
        for (long epoch : new TreeSet<>(epochs)) {
            Replica known = draining.remove(epoch);
            ready.add(known == null ? new Replica(epoch) : known);
        }
        draining.values().removeIf(replica -> replica.open == 0);
        replicas = ready;
        wake(now);
    }

    /// Refuses the waiting requests of a deleted service, and lets the open ones drain.
    public void delete(long now) {
        update(now, rules, List.of());
        deleted = true;
        wake(now);
    }

    /// Takes a request. The listener may get it before this call returns.
    ///
    /// @param caller names the token, for its rate limit
    /// @param blocks one hash for each block of the prompt, each covering all text up to its end;
    ///   read only by the balance `PREFIX`
    public Ticket<T> arrive(long now, T request, String caller, long[] blocks) {
        wake(now);
        Ticket<T> ticket = new Ticket<>(nextId++, now, request, caller, blocks);
        RateLimiter.Limited limited = limiter.admit(now, rules, caller);
        if (limited != null) {
            refuse(ticket, limited.reason(), limited.waitMillis());
            return ticket;
        }
        meter.requested();
        budget.requested();
        if (queue.isEmpty() && send(now, ticket)) {
            return ticket;
        }
        urgent |= replicas.isEmpty() && queue.isEmpty();
        if (waiting() >= rules.queueSize()) {
            refuse(ticket, allEjected(now) ? Refusal.ALL_EJECTED : Refusal.QUEUE_FULL, 1_000);
        } else {
            queue.add(ticket);
        }
        return ticket;
    }

    /// Ends a request, whether it is open or waits. Does nothing if it has ended.
    public void finish(long now, Ticket<T> ticket, Result result) {
        if (ticket.over) {
            return;
        }
        meter.advance(now, open, waiting());
        ticket.over = true;
        if (ticket.replica == null) {
            queue.remove(ticket);
            backoffs.remove(ticket);
        }
        release(now, ticket, result);
        wake(now);
    }

    /// Ends a try of which the caller has seen nothing, if rules and budget allow another one.
    ///
    /// @return false if they do not; the request is then still open, and needs [#finish]
    public boolean retry(long now, Ticket<T> ticket, Result result) {
        // A replica that was never reached did no work, so the next try adds no load.
        boolean free = result == Result.UNREACHABLE;
        if (ticket.replica == null
                || ticket.tries > rules.retries()
                || !free && !budget.take(now)) {
            return false;
        }
        meter.advance(now, open, waiting());
        release(now, ticket, result);
        ticket.retryAt = free ? now : now + budget.backoffMillis(ticket.tries);
        backoffs.add(ticket);
        wake(now);
        return true;
    }

    /// Sends or refuses the waiting requests whose time has come.
    public void wake(long now) {
        meter.advance(now, open, waiting());
        steppedAt = now;
        if (stepping) {
            return;
        }
        stepping = true;
        try {
            boolean progress = true;
            while (progress) {
                while (!backoffs.isEmpty() && (deleted || backoffs.first().retryAt <= now)) {
                    queue.add(backoffs.removeFirst());
                }
                progress = !queue.isEmpty() && step(now, queue.removeFirst());
            }
        } finally {
            stepping = false;
        }
    }

    /// {@return when to call `wake`; `Long.MAX_VALUE` while no request waits}
    public long wakeAt() {
        long at = backoffs.isEmpty() ? Long.MAX_VALUE : backoffs.first().retryAt;
        if (queue.isEmpty()) {
            return at;
        }
        long arrivedAt = queue.first().arrivedAt;
        at = Math.min(at, arrivedAt + rules.queueTimeoutMillis());
        if (allEjected(steppedAt)) {
            at = Math.min(at, arrivedAt + EJECTED_WAIT_MILLIS);
        }
        for (Replica replica : replicas) {
            if (replica.breaker.state(steppedAt) == BreakerState.OPEN) {
                at = Math.min(at, replica.breaker.openUntilAt());
            }
        }
        return at;
    }

    private boolean step(long now, Ticket<T> first) {
        if (send(now, first)) {
            return true;
        }
        long waitedMillis = now - first.arrivedAt;
        if (deleted) {
            refuse(first, Refusal.DELETED, 0);
        } else if (waitedMillis >= EJECTED_WAIT_MILLIS && allEjected(now)) {
            refuse(first, Refusal.ALL_EJECTED, 1_000);
        } else if (waitedMillis >= rules.queueTimeoutMillis()) {
            refuse(first, Refusal.QUEUE_TIMEOUT, 1_000);
        } else {
            queue.add(first);
            return false;
        }
        return true;
    }

    private boolean send(long now, Ticket<T> ticket) {
        Replica replica = balancer.choose(now, replicas, rules, ticket);
        if (replica == null) {
            return false;
        }
        open++;
        replica.open++;
        ticket.replica = replica;
        ticket.generation = replica.breaker.begin();
        ticket.tries++;
        listener.send(ticket, replica.epoch);
        return true;
    }

    private void refuse(Ticket<T> ticket, Refusal reason, long retryAfterMillis) {
        ticket.over = true;
        listener.refuse(ticket, reason, retryAfterMillis);
    }

    private void release(long now, Ticket<T> ticket, Result result) {
        Replica replica = ticket.replica;
        if (replica == null) {
            return;
        }
        ticket.replica = null;
        ticket.previous = replica;
        open--;

        int openings = replica.breaker.openings();
        replica.ended(now, ticket, result);
        urgent |= openings != replica.breaker.openings();
        urgent |= replica.open == 0 && draining.remove(replica.epoch) != null;
    }

    private boolean allEjected(long now) {
        return !replicas.isEmpty()
                && replicas.stream()
                        .noneMatch(one -> one.breaker.admits(now) || one.breaker.openings() == 0);
    }

    /// {@return requests that are open at replicas, draining ones included}
    public int open() {
        return open;
    }

    /// {@return requests that wait for a replica or for their next try}
    public int waiting() {
        return queue.size() + backoffs.size();
    }

    public List<ReplicaLoad> replicas(long now) {
        return replicas.stream()
                .map(one -> new ReplicaLoad(one.epoch, one.open, one.breaker.state(now)))
                .toList();
    }

    /// {@return whether the leader should get a report now} That is so when a request has found no
    /// replica, a breaker has changed or a drain is over.
    public boolean urgent() {
        return urgent;
    }

    /// {@return the report of a gateway with these routers} Starts the next period of each load.
    public static GatewayReport report(
            long now, String gateway, long index, Collection<? extends ServiceRouter<?>> routers) {
        List<Long> draining = new ArrayList<>();
        List<GatewayReport.Load> loads = new ArrayList<>();
        List<Replica> ready = new ArrayList<>();
        for (ServiceRouter<?> router : routers) {
            router.urgent = false;
            router.meter.advance(now, router.open, router.waiting());
            loads.add(router.meter.read(router.service, router.open, router.waiting()));
            draining.addAll(router.draining.keySet());
            ready.addAll(router.replicas);
        }
        return new GatewayReport(
                gateway,
                index,
                draining,
                epochs(ready, one -> one.succeededAt > now - HEALTHY_MILLIS),
                epochs(ready, one -> one.breaker.openings() > 0),
                epochs(ready, one -> one.breaker.openings() >= FAILING_OPENINGS),
                loads);
    }

    private static List<Long> epochs(List<Replica> replicas, Predicate<Replica> test) {
        return replicas.stream().filter(test).map(one -> one.epoch).toList();
    }
}
