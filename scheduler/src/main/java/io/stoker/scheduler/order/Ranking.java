package io.stoker.scheduler.order;

import io.stoker.model.capacity.Realm;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.job.PendingJob;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The orders that jobs wait in: the cluster's, and those of queues that have one of their own,
/// each with what it learned from jobs that ended. Mutable, one writer: [PendingQueue], which sorts
/// its jobs again after each change.
public final class Ranking {

    private final OwnOrders own = new OwnOrders();
    private ServiceHistory history = new ServiceHistory();
    private Order order;

    /// Null unless priorities both age and preempt.
    private @Nullable WaitingPriorities priorities;

    public Ranking(Order order) {
        this.order = order;
    }

    /// {@return the cluster's order, with what it learned}
    public Order order() {
        return order;
    }

    /// {@return the order of jobs of one queue among themselves}
    public Order in(String queue) {
        return own.isEmpty() ? order : own.of(queue).orElse(order);
    }

    /// {@return the order of jobs of one queue among themselves, whichever queue that is}
    public Order inQueues() {
        return own.isEmpty() ? order : own.inQueues(order);
    }

    /// {@return whether some queue has an order of its own}
    public boolean hasOwn() {
        return !own.isEmpty();
    }

    /// Takes on another order for the cluster.
    public void set(Order next) {
        order = next.learned(history);
        own.learn(history);
    }

    /// Takes on a policy's order and settings.
    ///
    /// @throws IllegalArgumentException when no order has this name
    public void set(PolicySpec policy) {
        own.policy(policy, history);
        priorities =
                agesAndPreempts(policy) ? new WaitingPriorities(OrderTable.ageing(policy)) : null;
        set(
                OrderTable.order(policy)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "policy.order: expected one of %s, found %s"
                                                .formatted(OrderTable.names(), policy.order()))));
    }

    /// Gives the jobs of one queue an order of their own, or takes it away with an empty name.
    ///
    /// @return whether anything changed
    public boolean own(String queue, String name) {
        boolean changed = own.name(queue, name, history);
        if (changed) {
            set(order);
        }
        return changed;
    }

    private static boolean agesAndPreempts(PolicySpec policy) {
        return policy.ageingPerHour() > 0
                && OrderTable.PRIORITY_ORDERS.contains(policy.order())
                && List.of("priority", "order").contains(policy.preemption());
    }

    /// A job waits; after a change of the policy, every waiting job is added again.
    public void add(PendingJob job, long listedAs) {
        if (priorities != null) {
            priorities.add(job, listedAs);
        }
    }

    public void remove(PendingJob job, long listedAs) {
        if (priorities != null) {
            priorities.remove(job, listedAs);
        }
    }

    public boolean tracksPriorities() {
        return priorities != null;
    }

    /// {@return the first of the waiting jobs above a priority, from the highest down}
    public List<Long> waitingAbove(Realm realm, int priority, int limit) {
        return priorities == null ? List.of() : priorities.above(realm, priority, limit);
    }

    /// {@return the highest priority of a waiting job that this one has passed by ageing; else its
    /// own}
    public int highestPassedBy(PendingJob job) {
        return priorities == null ? job.priority() : priorities.highestPassedBy(job);
    }

    /// Learns from a job that ended well.
    ///
    /// @return whether an order ranks by what is known now
    public boolean learn(long serviceGpuMillis) {
        boolean ranksAnew = history.ended(serviceGpuMillis) && (order.learns() || own.learns());
        if (ranksAnew) {
            set(order);
        }
        return ranksAnew;
    }

    /// Takes over what is known about jobs that ended.
    public void learnFrom(ServiceHistory known) {
        history = known;
        set(order);
    }
}
