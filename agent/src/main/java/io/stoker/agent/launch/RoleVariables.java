package io.stoker.agent.launch;

import io.stoker.model.gang.RolePrograms;
import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The variables by which a worker finds the ports of its job's roles.
public final class RoleVariables {
    private RoleVariables() {}

    public static void put(Order.StartWorker order, Map<String, String> variables) {
        if (!order.gang().membership().hasRoles()) {
            return;
        }
        int member = order.allocation().rank();
        order.gang().membership().peers().stream()
                .filter(peer -> peer.member() == member)
                .forEach(peer -> variables.put("STOKER_HOST", peer.address()));
        order.gang()
                .membership()
                .addressesByRole()
                .forEach((role, ports) ->
                        ports.forEach((name, addresses) ->
                                variables.put(
                                        "STOKER_ADDRESS_%s_%s"
                                                .formatted(
                                                        RolePrograms.inVariable(role),
                                                        name.toUpperCase(Locale.ROOT)),
                                        String.join(",", addresses))));
    }

    /// {@return the port that the other workers were told for one of this worker's names}
    public static Optional<Integer> ownPort(Order.StartWorker order, String name) {
        int rank = order.gang().rankOf(order.allocation().rank());
        return order.gang().membership().addresses().stream()
                .filter(one -> one.rank() == rank && one.name().equals(name))
                .map(Membership.Address::port)
                .findFirst();
    }
}
