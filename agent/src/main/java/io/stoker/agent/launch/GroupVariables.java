package io.stoker.agent.launch;

import io.stoker.model.worker.Membership;
import io.stoker.model.worker.Order;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The variables of a worker's `retries.group`, which starts and stops as a whole, and so can have
/// a rendezvous of its own.
public final class GroupVariables {
    private GroupVariables() {}

    /// @param processes that a `torchrun` starts in the worker
    public static void put(Order.StartWorker order, int processes, Map<String, String> variables) {
        Membership gang = order.gang().membership();
        if (gang.peers().isEmpty() || gang.hasRoles()) {
            return;
        }
        int rank = order.gang().rankOf(order.allocation().rank());
        int inGroup = rank % gang.group();
        int workers = Math.max(order.spec().workers(), order.spec().elastic().maxWorkers());
        // During a move a rank has two workers, and this one starts with the newer.
        Optional<Membership.Peer> first =
                gang.peers().stream()
                        .filter(one -> one.rank() == rank - inGroup)
                        .max(Comparator.comparingInt(Membership.Peer::member));
        if (first.isEmpty()) {
            return;
        }
        var all = new TreeMap<String, Object>();
        all.put("STOKER_GROUP", rank / gang.group());
        all.put("STOKER_GROUP_COUNT", workers / gang.group());
        all.put("STOKER_GROUP_RANK", inGroup);
        all.put("STOKER_GROUP_SIZE", gang.group());
        all.put("STOKER_GROUP_MASTER_ADDR", first.get().address());
        all.put("STOKER_GROUP_MASTER_PORT", first.get().port());
        all.put("REPLICA_GROUP_ID", rank / gang.group());
        all.put("NUM_REPLICA_GROUPS", workers / gang.group());
        // A choice, because a torchrun of earlier jobs spans the gang, or has its own options.
        if ("group".equals(order.spec().environment().get("STOKER_RENDEZVOUS"))) {
            variables
                    .keySet()
                    .removeIf(name ->
                            name.startsWith("PET_")
                                    || name.equals("TORCH_DISABLE_SHARE_RDZV_TCP_STORE"));
            all.put("PET_NNODES", gang.group());
            all.put("PET_NODE_RANK", inGroup);
            all.put("PET_NPROC_PER_NODE", processes);
            all.put("PET_MASTER_ADDR", first.get().address());
            all.put("PET_MASTER_PORT", first.get().port());
        }
        all.forEach((name, value) -> variables.put(name, value.toString()));
    }
}
