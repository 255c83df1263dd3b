package io.stoker.kubernetes;

import io.stoker.control.state.ClusterState;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Pod;
import io.stoker.model.GpuRequest;
import io.stoker.model.NodeSpec;
import io.stoker.model.WorkerRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Translates the resources of pods into those that the planner counts.
final class Usage {
    private final Cache cache;

    Usage(Cache cache) {
        this.cache = cache;
    }

    /// A pod counts at least a thousandth of a core, so that a full node has no room for it.
    ///
    /// @throws IllegalArgumentException that says why the pod cannot be counted, or not yet
    WorkerRequest request(ClusterState state, Pod pod) {
        Amounts wants = pod.requests();
        return new WorkerRequest(
                GpuRequest.whole(wants.count(Amounts.GPU)),
                Math.max(1, wants.count(Amounts.CPU)),
                wants.get(Amounts.MEMORY));
    }

    /// {@return the selector conditions for nodes that have a pod's kinds of resources}
    List<String> conditions(ClusterState state, Pod pod) {
        return pod.requests().others().stream().map(name -> KubeNode.HAS + name).toList();
    }

    /// {@return a resource of which the node has too little even when it is empty}
    Optional<String> exceeds(Pod pod, KubeNode node) {
        return pod.requests().lacking(Amounts.NONE, node.allocatable());
    }

    /// The apiserver checks nothing, and the plan may be older than a pod of another scheduler.
    ///
    /// @param pod as it would be on its node
    /// @param used starts empty, and collects the pods that are checked together
    /// @return why the pod cannot be on its node now
    Optional<String> misfit(Pod pod, Predicate<NodeSpec> selector, Map<String, Amounts> used) {
        KubeNode node = cache.nodes.get(pod.node());
        Amounts before = used.computeIfAbsent(pod.node(), this::used);
        Optional<String> problem =
                node == null
                        ? Optional.of("is gone")
                        : !node.closed().isEmpty()
                                ? Optional.of("is " + node.closed())
                                : !selector.test(node.spec())
                                        ? Optional.of("has other labels or taints now")
                                        : pod.requests()
                                                .lacking(before, node.allocatable())
                                                .map(name ->
                                                        "has too little %s left".formatted(name));
        used.put(pod.node(), before.plus(pod.requests()));
        return problem.map(why -> "node %s %s".formatted(pod.node(), why));
    }

    private Amounts used(String node) {
        return cache.on(node).stream()
                .map(one -> one.pod.requests())
                .reduce(Amounts.NONE, Amounts::plus);
    }
}
