package io.stoker.kubernetes;

import io.stoker.control.Input;
import io.stoker.control.kubernetes.ForeignUses;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.model.command.Command;
import io.stoker.model.feature.Capability;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeState;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.worker.RunningWorker;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;

/// Brings one node of the brain in line with its Kubernetes node, one command at a time.
final class NodeStep {
    private final Cache cache;
    private final WorkerSizes sizes;
    private final Set<String> connected = new LinkedHashSet<>();
    private final Set<String> warned = new LinkedHashSet<>();

    NodeStep(Cache cache, WorkerSizes sizes) {
        this.sizes = sizes;
        this.cache = cache;
    }

    void step(ClusterState state, String name) {
        if (!cache.proposing.containsKey(name)) {
            next(state, name)
                    .ifPresent(command ->
                            cache.propose(name, command, () -> cache.dirtyNodes.add(name)));
        }
    }

    private Optional<LongFunction<Command>> next(ClusterState state, String name) {
        KubeNode real = cache.nodes.get(name);
        Node node = state.nodesByName().get(name);
        cache.usage.shares.offer(
                name, real, real == null ? Map.of() : new NodeCapacity(cache, real).milliEach);
        if (node == null) {
            connected.remove(name);
            cache.usage.withoutSlots.remove(name);
            return real == null || state.decommissions().containsKey(name)
                    ? Optional.empty()
                    : register(described(state, real), List.of());
        }
        int id = node.id();
        if (!KubeNode.is(node.spec())) {
            if (real != null && warned.add(name)) {
                cache.effects.warn(
                        "Kubernetes node %s gets no pods: an agent has that name".formatted(name));
            }
            return Optional.empty();
        }
        if (real == null) {
            return Optional.of(
                    node.state() == NodeState.LOST
                            ? at -> new Command.RemoveNode(at, id, Cache.ACTOR)
                            : at -> new Command.LoseNode(at, id, "it was deleted from Kubernetes"));
        }
        return follow(state, node, real);
    }

    private Optional<LongFunction<Command>> follow(ClusterState state, Node node, KubeNode real) {
        int id = node.id();
        // A change that would end the node's workers waits until they end.
        List<Worker> holders = node.holders();
        NodeSpec wanted = described(state, real);
        NodeSpec spec =
                holders.isEmpty() ? wanted : node.grownTowards(wanted, state.featureLevel());
        if (!spec.equals(node.spec()) || node.state() != NodeState.UP) {
            return register(spec, holders);
        }
        if (connected.add(spec.name())) {
            cache.effects.tell(new Input.Connected(id));
        }
        if (!real.closed().isEmpty() && !node.drained()) {
            return Optional.of(at ->
                    new Command.DrainNode(
                            at,
                            id,
                            Cache.ACTOR,
                            "Kubernetes: " + real.closed(),
                            DrainSource.KUBERNETES));
        }
        // This comes first, or the growth of a pod would be withheld as another scheduler's use.
        Optional<LongFunction<Command>> resize = sizes.next(state, node);
        if (resize.isPresent()) {
            return resize;
        }
        LongFunction<Command> foreign = new NodeCapacity(cache, real).foreign(node);
        if (!ForeignUses.report(state, (Command.ReportForeignUse) foreign.apply(cache.now))
                .isEmpty()) {
            return Optional.of(foreign);
        }
        return real.closed().isEmpty() && node.drainSource().equals(DrainSource.KUBERNETES)
                ? Optional.of(at -> new Command.UndrainNode(at, id, DrainSource.KUBERNETES_ACTOR))
                : Optional.empty();
    }

    private NodeSpec described(ClusterState state, KubeNode node) {
        NodeSpec spec = new NodeCapacity(cache, node).spec();
        return state.locate(
                Capability.withPods(
                        spec.toBuilder()
                                .labels(
                                        cache.templates.labels(
                                                node, state.nodesByName().get(spec.name())))
                                .build(),
                        state.featureLevel()));
    }

    private static Optional<LongFunction<Command>> register(NodeSpec spec, List<Worker> holders) {
        List<RunningWorker> running =
                holders.stream()
                        .map(one ->
                                new RunningWorker(
                                        one.job().id(), one.attempt().epoch(), one.rank()))
                        .toList();
        return Optional.of(at -> new Command.RegisterNode(at, spec, Cache.ACTOR, running));
    }
}
