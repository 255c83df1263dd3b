package io.stoker.control.pool.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.event.Event;
import io.stoker.model.image.FaultImage;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.reservation.ReservationImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What stays with a machine when it joins, is suspended, or is removed.
public final class NodeIdentity {
    private NodeIdentity() {}

    /// {@return whether suspended nodes are remembered}
    public static boolean kept(ClusterState state) {
        return state.has(ClusterFeature.POOL_NODE_NUMBERS);
    }

    /// {@return the number under which a node joins}
    public static int number(ClusterState state, String name) {
        return state.knownNode(name) instanceof Node known ? known.id() : state.nextNodeId();
    }

    /// {@return the events with which a new or suspended node joins}
    public static List<Event> join(ClusterState state, NodeSpec spec, String incarnation) {
        int id = number(state, spec.name());
        var events = new ArrayList<Event>(List.of(new Event.NodeJoined(id, spec, incarnation)));
        if (state.knownNode(id) instanceof Node was) {
            events.addAll(
                    closeFaults(
                            state,
                            "replacement",
                            fault ->
                                    fault.nodeId() == id
                                            && replaced(was.spec(), spec, fault.report().gpu())));
        }
        for (ReservationImage one : state.reservations().values()) {
            if (kept(state)
                    && one.spec().place().names(spec)
                    && !one.nodes().contains(id)
                    && (one.spec().maintenance() || !one.spec().place().nodes().isEmpty())) {
                List<Integer> nodes =
                        Stream.concat(
                                        one.nodes().stream()
                                                .filter(other -> state.knownNode(other) != null),
                                        Stream.of(id))
                                .sorted()
                                .toList();
                events.add(
                        new Event.ReservationChanged(
                                new ReservationImage(one.spec(), one.startAt(), one.open(), nodes),
                                ""));
            }
        }
        return events;
    }

    /// A cloud may start another machine under the same name.
    private static boolean replaced(NodeSpec was, NodeSpec now, int gpu) {
        if (gpu < 0 || gpu >= was.gpus().size()) {
            return true;
        }
        GpuSpec broken = was.gpus().get(gpu);
        return !broken.virtual()
                && now.gpus().stream().noneMatch(one -> one.uuid().equals(broken.uuid()));
    }

    /// {@return the events with which an empty node is switched off} Only the faults of its GPUs
    /// stay open.
    public static List<Event> suspend(ClusterState state, Node node, String by) {
        var events = new ArrayList<Event>();
        if (kept(state)) {
            // Earlier versions left open the faults of the nodes that they suspended.
            events.addAll(
                    closeFaults(
                            state,
                            by,
                            fault ->
                                    fault.nodeId() == node.id() && fault.report().gpu() < 0
                                            || state.knownNode(fault.nodeId()) == null));
            if (PoolDecisions.drainedByPool(state, node)) {
                events.add(new Event.NodeUndrained(node.id(), by));
            }
            events.add(new Event.NodeSuspended(node.id(), node.spec()));
        }
        events.add(new Event.NodeRemoved(node.id(), by));
        return events;
    }

    /// {@return the events with which a node, suspended or not, leaves for good}
    public static List<Event> remove(ClusterState state, int id, String by) {
        var events =
                new ArrayList<>(
                        closeFaults(state, by, fault -> kept(state) && fault.nodeId() == id));
        events.add(
                state.suspended().containsKey(id)
                        ? new Event.NodeForgotten(id, by)
                        : new Event.NodeRemoved(id, by));
        return events;
    }

    /// {@return the events that number those of `names` that belong to the pool and have no number}
    static List<Event> assignNumbers(ClusterState state, Pool pool, List<String> names) {
        NodeSpec shape =
                pool.shape(List.of())
                        .orElse(
                                NodeSpec.simulated("unknown", 0, "unknown")
                                        .withRealm(pool.spec().realm()))
                        .in("", "")
                        .inRow("");
        var events = new ArrayList<Event>();
        for (String name : pool.spec().nodeNames()) {
            if (names.contains(name) && state.knownNode(name) == null) {
                events.add(
                        new Event.NodeSuspended(
                                state.nextNodeId() + events.size(),
                                state.locate(shape.toBuilder().name(name).build())));
            }
        }
        return events;
    }

    /// {@return the events that remove the suspended nodes which none of `pools` names} A lower
    /// maximum removes none.
    static List<Event> removeUnnamed(ClusterState state, List<PoolSpec> pools, String by) {
        return state.suspended().values().stream()
                .map(SuspendedNode::node)
                .filter(node -> pools.stream().noneMatch(pool -> pool.includes(node.spec().name())))
                .flatMap(node -> remove(state, node.id(), by).stream())
                .toList();
    }

    private static List<Event> closeFaults(
            ClusterState state, String by, Predicate<FaultImage> which) {
        return state.openFaults().values().stream()
                .filter(which)
                .<Event>map(fault -> new Event.FaultClosed(fault.id(), by))
                .toList();
    }
}
