package io.stoker.scheduler.order;

import io.stoker.model.policy.PolicySettings;
import io.stoker.model.policy.PolicySpec;
import io.stoker.scheduler.network.Weights;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The one list of queue orders. To add one, add a line.
public final class OrderTable {

    /// Ageing is capped so that sort keys stay within 64 bits.
    public static final int MAX_AGEING_PER_HOUR = PolicySettings.MAX_AGEING_PER_HOUR;

    /// Queues take turns by their dominant shares; inside a queue, priority and ageing decide.
    public static final String FAIR = "fair";

    /// Priority, ageing and the points that queues have for their shares, added up.
    public static final String MULTIFACTOR = "multifactor";

    /// A trained network chooses among the first jobs by `srsf`.
    public static final String LEARNED = PolicySpec.LEARNED_ORDER;

    /// The orders that look at priorities.
    public static final List<String> PRIORITY_ORDERS =
            List.of("priority", "deadline", FAIR, MULTIFACTOR);

    private static final Map<String, Function<PolicySpec, Order>> ORDERS = orders();

    private OrderTable() {}

    private static Map<String, Function<PolicySpec, Order>> orders() {
        Map<String, Function<PolicySpec, Order>> orders = new LinkedHashMap<>();
        orders.put("fifo", _ -> new Orders.Fifo());
        orders.put("priority", OrderTable::byPriority);
        orders.put("deadline", policy -> new Orders.Deadline(byPriority(policy)));
        orders.put("edf", policy -> new Orders.EarliestDeadline(byPriority(policy)));
        orders.put("sjf", _ -> new ShortestJob());
        orders.put("srtf", _ -> new ShortestRemainingTime());
        orders.put("srsf", _ -> new ShortestRemainingService());
        orders.put("las", policy -> new LeastAttainedService(ageing(policy)));
        orders.put("gittins", _ -> GittinsIndex.empty());
        orders.put(FAIR, OrderTable::byPriority);
        orders.put(MULTIFACTOR, OrderTable::byPriority);
        orders.put(LEARNED, policy -> new LearnedOrder(Weights.of(policy)));
        return orders;
    }

    private static Orders.Priority byPriority(PolicySpec policy) {
        return new Orders.Priority(ageing(policy));
    }

    public static int ageing(PolicySpec policy) {
        return Math.min(policy.ageingPerHour(), MAX_AGEING_PER_HOUR);
    }

    public static Optional<Order> order(PolicySpec policy) {
        return Optional.ofNullable(ORDERS.get(policy.order())).map(make -> make.apply(policy));
    }

    public static List<String> names() {
        return List.copyOf(ORDERS.keySet());
    }

    /// {@return the orders that a queue may choose for its own jobs}
    public static List<String> ownNames() {
        return ORDERS.keySet().stream()
                .filter(name -> !List.of(FAIR, MULTIFACTOR, LEARNED).contains(name))
                .toList();
    }

    /// {@return whether the policy `userShare` applies under an order; empty is a queue without its
    /// own}
    public static boolean sharesUsers(String order) {
        return order.isEmpty() || List.of("priority", FAIR, MULTIFACTOR).contains(order);
    }
}
