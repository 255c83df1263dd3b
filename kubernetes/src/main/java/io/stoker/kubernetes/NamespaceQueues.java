package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.kubernetes.gang.Gang;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.Waits;
import io.stoker.model.JobSpec;
import io.stoker.model.QueueAdmission;
import io.stoker.model.QueueSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Which queue a namespace's pods wait in.
final class NamespaceQueues {
    private final Cache cache;
    private final Map<String, String> defaults = new LinkedHashMap<>();
    private long version;

    NamespaceQueues(Cache cache) {
        this.cache = cache;
    }

    /// @param named by the pod's label; empty for none
    String of(ClusterState state, Gang gang, String named) throws Waits {
        if (version != cache.version) {
            version = cache.version;
            defaults.clear();
        }
        if (named.isEmpty()) {
            return defaults.computeIfAbsent(gang.namespace, namespace -> own(state, namespace));
        }
        // With members, admission decides. Binding directly, a queue without them is open to all.
        String top = named.split("/", 2)[0];
        if (cache.mode.reservesNamespaceQueues()
                && !top.equals(gang.namespace)
                && !top.equals(JobSpec.DEFAULT_QUEUE)
                && state.queues().containsKey(named)
                && QueueAdmission.of(named, state.queues()::get).members().isEmpty()
                && isNamespace(gang, top)) {
            throw new Waits(
                    "stoker.io/queue: queue %s belongs to namespace %s; remove the label, or ask an operator to make %s a member of the queue"
                            .formatted(named, top, GangJobs.user(gang.namespace)));
        }
        return named;
    }

    /// Without the pod's own namespace in the list, a missing name proves nothing.
    private boolean isNamespace(Gang gang, String name) throws Waits {
        if (cache.read(gang, Related.key(Related.NAMESPACE, "", name)).isPresent()) {
            return true;
        }
        if (cache.read(gang, Related.key(Related.NAMESPACE, "", gang.namespace)).isEmpty()) {
            throw new Waits(
                    "stoker.io/queue: queue %s may belong to another namespace; let Stoker list namespaces, or give the queue members"
                            .formatted(name));
        }
        return false;
    }

    private static String own(ClusterState state, String namespace) {
        if (state.queues().containsKey(namespace)) {
            return namespace;
        }
        List<String> listing =
                state.queues().values().stream()
                        .filter(queue ->
                                queue.admission().members().contains(GangJobs.user(namespace)))
                        .map(QueueSpec::name)
                        .toList();
        return listing.size() == 1 ? listing.getFirst() : JobSpec.DEFAULT_QUEUE;
    }
}
