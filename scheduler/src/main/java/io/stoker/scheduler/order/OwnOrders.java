package io.stoker.scheduler.order;

import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.job.PendingJob;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The orders of queues that have one of their own. Mutable, one writer.
final class OwnOrders {

    private final Map<String, String> names = new TreeMap<>();
    private final Map<String, Order> orders = new TreeMap<>();
    private PolicySpec policy = PolicySpec.EMPTY_JOURNAL;

    /// Makes all orders anew with another policy's settings.
    void policy(PolicySpec next, ServiceHistory history) {
        policy = next;
        learn(history);
    }

    /// Makes all orders anew with what is known.
    void learn(ServiceHistory history) {
        names.forEach((queue, name) -> orders.put(queue, made(name, history)));
    }

    /// Names a queue's own order; an empty name takes it away.
    ///
    /// @return whether anything changed
    boolean name(String queue, String name, ServiceHistory history) {
        if (names.getOrDefault(queue, "").equals(name)) {
            return false;
        }
        if (name.isEmpty()) {
            names.remove(queue);
            orders.remove(queue);
        } else {
            names.put(queue, name);
            orders.put(queue, made(name, history));
        }
        return true;
    }

    private Order made(String name, ServiceHistory history) {
        return OrderTable.order(policy.toBuilder().order(name).build())
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "queue.order: expected one of %s, found %s"
                                        .formatted(OrderTable.ownNames(), name)))
                .learned(history);
    }

    Optional<Order> of(String queue) {
        return Optional.ofNullable(orders.get(queue));
    }

    /// {@return one order for jobs that are compared with others of their queue}
    ///
    /// @param others that of queues without one of their own
    Order inQueues(Order others) {
        return new InQueues(new TreeMap<>(orders), others);
    }

    /// Each job by its queue's order.
    private record InQueues(Map<String, Order> own, Order others) implements Order {

        private Order of(PendingJob job) {
            return own.getOrDefault(job.spec().queue(), others);
        }

        @Override
        public long major(PendingJob job) {
            return of(job).major(job);
        }

        @Override
        public long minor(PendingJob job) {
            return of(job).minor(job);
        }

        @Override
        public Order forPreemption() {
            Map<String, Order> each = new TreeMap<>(own);
            each.replaceAll((_, order) -> order.forPreemption());
            return new InQueues(each, others.forPreemption());
        }

        @Override
        public boolean sinksWhileRunning() {
            return true;
        }
    }

    boolean isEmpty() {
        return orders.isEmpty();
    }

    /// {@return whether one of them ranks by what it learned from other jobs}
    boolean learns() {
        return orders.values().stream().anyMatch(Order::learns);
    }
}
