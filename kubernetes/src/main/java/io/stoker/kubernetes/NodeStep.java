package io.stoker.kubernetes;

import io.stoker.control.Input;
import io.stoker.control.kubernetes.ForeignUses;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.KubeNode;
import io.stoker.kubernetes.object.Placement;
import io.stoker.model.Command;
import io.stoker.model.FeatureLevel;
import io.stoker.model.NodeSpec;
import io.stoker.model.NodeState;
import io.stoker.model.RunningWorker;
import io.stoker.model.feature.Capability;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/// Brings one node of the brain in line with its Kubernetes node, one command at a time.
final class NodeStep {
    private static final String DRAINED = "Kubernetes: ";

    private final Cache cache;
    private final Set<String> connected = new LinkedHashSet<>();
    private final Set<String> warned = new LinkedHashSet<>();

    NodeStep(Cache cache) {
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
        if (node == null) {
            connected.remove(name);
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
        // Any change but one of labels would end the node's workers, so it waits until they end.
        List<Worker> holders = node.holders();
        NodeSpec wanted = described(state, real);
        NodeSpec spec =
                holders.isEmpty()
                        ? wanted
                        : node.spec().toBuilder().labels(wanted.labels()).build();
        if (!spec.equals(node.spec()) || node.state() != NodeState.UP) {
            return register(spec, holders);
        }
        if (connected.add(name)) {
            cache.effects.tell(new Input.Connected(id));
        }
        if (!real.closed().isEmpty() && !node.drained()) {
            return Optional.of(
                    at -> new Command.DrainNode(at, id, Cache.ACTOR, DRAINED + real.closed()));
        }
        LongFunction<Command> foreign = foreign(node, real);
        if (!ForeignUses.report(state, (Command.ReportForeignUse) foreign.apply(cache.now))
                .isEmpty()) {
            return Optional.of(foreign);
        }
        return real.closed().isEmpty() && node.drainReason().startsWith(DRAINED)
                ? Optional.of(at -> new Command.UndrainNode(at, id, Cache.ACTOR))
                : Optional.empty();
    }

    private static NodeSpec described(ClusterState state, KubeNode node) {
        return state.featureLevel() < FeatureLevel.RULES
                ? node.spec()
                : Capability.withPods(node.spec());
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

    /// All that no worker accounts for: other pods, and what is no longer allocatable.
    private LongFunction<Command> foreign(Node node, KubeNode real) {
        NodeSpec spec = node.spec();
        Collection<Tracked> pods = cache.on(spec.name());
        Set<Placement> held =
                node.holders().stream()
                        .map(Placement::of)
                        .collect(Collectors.toCollection(LinkedHashSet::new));
        Amounts has = real.allocatable();
        Amounts used =
                Amounts.of(
                        Math.max(0, spec.gpus().size() - has.get(Amounts.GPU)),
                        Math.max(0, spec.cpuMilli() - has.get(Amounts.CPU)),
                        Math.max(0, spec.memoryMib() - has.get(Amounts.MEMORY)),
                        0);
        for (Tracked one : pods) {
            if (one.pod.placement().filter(held::remove).isEmpty()) {
                used = used.plus(one.pod.requests());
            }
        }
        // The brain counts no pods; a node that has its maximum looks full instead.
        Amounts all =
                pods.size() >= has.get(Amounts.PODS)
                        ? used.max(Amounts.of(0, spec.cpuMilli(), 0, 0))
                        : used;
        int id = node.id();
        return at ->
                new Command.ReportForeignUse(
                        at,
                        id,
                        all.count(Amounts.GPU),
                        all.count(Amounts.CPU),
                        all.get(Amounts.MEMORY));
    }
}
