package io.stoker.control.decide;

import io.stoker.control.node.StartRefusals;
import io.stoker.control.pool.decide.NodeIdentity;
import io.stoker.control.pool.decide.PoolDecisions;
import io.stoker.control.pool.decide.SuspendedResults;
import io.stoker.control.repair.Quarantine;
import io.stoker.control.repair.Repairs;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.model.command.Command;
import io.stoker.model.command.DecommissionCommand;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.DecommissionEvent;
import io.stoker.model.event.Event;
import io.stoker.model.health.DeferredDrain;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.Decommission;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.reason.LegacyCodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Decisions about drains and decommissions: who may take a node out of service, and return it.
final class DrainDecisions {

    /// A drain's reason of this many characters gets no further note.
    private static final int MAX_EXTENDED_REASON = 400;

    private DrainDecisions() {}

    static Decision drain(ClusterState state, Command.DrainNode c) {
        Node node = state.knownNode(c.nodeId());
        if (node == null) {
            return Decision.refused(new Rejection.UnknownNode("number " + c.nodeId()));
        }
        boolean repairs = state.has(ClusterFeature.AUTOMATIC_DRAINS);
        boolean automatic = repairs && c.by().equals(Quarantine.ACTOR);
        if (node.outOfService()
                && !takesOver(state, node, c, automatic)
                && !replacesCordon(state, node, c)) {
            return drainedAlready(state, node, c);
        }
        if (automatic
                && (!node.outOfService() || Quarantine.exempt(state, node.drainSource()))
                && !Quarantine.exempt(state, c.source())
                && !Quarantine.mayDrain(state)) {
            return defer(state, c);
        }
        // Older controllers read the source from the reason, so an operator's must not imitate one.
        String reason =
                repairs && !automatic && LegacyCodes.drain(c.reason()).isAutomatic()
                        ? c.by() + ": " + c.reason()
                        : c.reason();
        DrainSource source =
                state.has(ClusterFeature.REASON_CODES) ? c.source() : LegacyCodes.drain(reason);
        return Decision.done(
                NodeTestDecisions.drained(
                        state, node, new Event.NodeDrained(node.id(), c.by(), reason, source)),
                node.id());
    }

    private static boolean takesOver(
            ClusterState state, Node node, Command.DrainNode c, boolean automatic) {
        // Whoever needs more to end a drain takes it over from automation.
        if (state.has(ClusterFeature.AUTOMATIC_DRAINS)
                && Quarantine.automatic(node)
                && (!automatic || Repairs.needsPerson(c.source()))) {
            return true;
        }
        // A pool's own drain ends with the suspend; anybody else's has to outlast it.
        return NodeIdentity.kept(state)
                && PoolDecisions.drainedByPool(state, node)
                && !automatic
                && !PoolDecisions.isPool(state, c.by());
    }

    /// The agent reports a line of the kernel log only once, and whoever ends an operator's drain
    /// has to know of it. The drain stays hers, since her own repair may have caused the line.
    private static Decision drainedAlready(ClusterState state, Node node, Command.DrainNode c) {
        if (state.has(ClusterFeature.KERNEL_ERRORS_IN_DRAINS)
                && Repairs.needsPerson(c.source())
                && node.drainSource().equals(DrainSource.OPERATOR)
                && node.drainReason().length() < MAX_EXTENDED_REASON) {
            String reason = "%s (also %s)".formatted(node.drainReason(), c.reason()).strip();
            return Decision.done(
                    List.of(new Event.NodeDrained(node.id(), c.by(), reason, DrainSource.OPERATOR)),
                    node.id());
        }
        return Decision.nothing("node %s is drained already".formatted(node.spec().name()));
    }

    /// An operator's drain has to outlast the cordon.
    private static boolean replacesCordon(ClusterState state, Node node, Command.DrainNode c) {
        return state.has(ClusterFeature.KUBERNETES_DRAINS)
                && node.drainSource().equals(DrainSource.KUBERNETES)
                && c.source().equals(DrainSource.OPERATOR);
    }

    /// An agent reports a failed hook or a line of the kernel log only once.
    private static Decision defer(ClusterState state, Command.DrainNode c) {
        boolean covered =
                state.deferredDrains().get(c.nodeId()) instanceof DeferredDrain old
                        && (Repairs.needsPerson(old.source())
                                || old.source().equals(c.source())
                                || c.source().equals(DrainSource.HEALTH_CHECK));
        return covered
                        || c.source().equals(DrainSource.FAILING_JOBS)
                        || !state.has(ClusterFeature.DEFERRED_DRAINS)
                ? Decision.nothing("automation has drained its share of the nodes")
                : Decision.done(
                        List.of(new Event.DrainDeferred(c.nodeId(), c.reason(), c.source())),
                        c.nodeId());
    }

    static Decision undrain(ClusterState state, Command.UndrainNode c) {
        Node node = state.knownNode(c.nodeId());
        if (node == null) {
            return Decision.refused(new Rejection.UnknownNode("number " + c.nodeId()));
        }
        if (c.by().equals(DrainSource.KUBERNETES_ACTOR)
                && !node.drainSource().equals(DrainSource.KUBERNETES)) {
            return Decision.nothing(
                    "node %s is not drained by Kubernetes".formatted(node.spec().name()));
        }
        Decision returned = withRefusedJobs(state, c, returnNode(state, node, c));
        if (!(state.deferredDrains().get(node.id()) instanceof DeferredDrain deferred)
                || PoolDecisions.isPool(state, c.by())
                || c.by().equals(Quarantine.ACTOR)
                        && (node.outOfService() || Repairs.needsPerson(deferred.source()))) {
            return returned;
        }
        var events = new ArrayList<>(returned.events());
        events.add(new Event.DeferredDrainCancelled(node.id(), c.by()));
        return Decision.done(events, node.id());
    }

    /// An operator's `undrain` says that the node is repaired, also if jobs have only avoided it.
    private static Decision withRefusedJobs(
            ClusterState state, Command.UndrainNode c, Decision returned) {
        if (c.by().equals(Quarantine.ACTOR) || PoolDecisions.isPool(state, c.by())) {
            return returned;
        }
        var events = new ArrayList<>(returned.events());
        return events.addAll(StartRefusals.repaired(state, c.nodeId()))
                ? Decision.done(events, c.nodeId())
                : returned;
    }

    private static Decision returnNode(ClusterState state, Node node, Command.UndrainNode c) {
        if (state.has(ClusterFeature.AUTOMATIC_DRAINS)
                && c.by().equals(Quarantine.ACTOR)
                && (!Quarantine.automatic(node) || Repairs.needsPerson(node.drainSource()))) {
            return Decision.nothing(
                    "node %s is not automation's to return".formatted(node.spec().name()));
        }
        if (NodeIdentity.kept(state)
                && PoolDecisions.isPool(state, c.by())
                && !PoolDecisions.drainedByPool(state, node)) {
            return Decision.nothing(
                    "node %s is not drained by its pool".formatted(node.spec().name()));
        }
        if (state.decommissions().containsKey(node.spec().name())) {
            return cancelDecommission(state, node.spec().name(), c.by());
        }
        if (!node.drained()) {
            return Decision.nothing("node %s is not drained".formatted(node.spec().name()));
        }
        return Decision.done(NodeTestDecisions.undrained(state, node, c.by()), node.id());
    }

    static Decision decommission(ClusterState state, DecommissionCommand.DecommissionNode c) {
        Node node = state.knownNode(c.node());
        if (node == null) {
            return Decision.refused(new Rejection.UnknownNode(c.node()));
        }
        Optional<String> loss = SuspendedResults.loss(state, node);
        if (loss.isPresent()) {
            return NodeDecisions.busy(node, loss.get());
        }
        var events = new ArrayList<Event>();
        if (state.decommissions().size() >= Decommission.MAX_RECORDS) {
            state.decommissions().values().stream()
                    .filter(one -> !state.nodesByName().containsKey(one.node()))
                    .min(Comparator.comparingLong(Decommission::at))
                    .ifPresent(oldest ->
                            events.add(
                                    new DecommissionEvent.DecommissionCancelled(
                                            oldest.node(), "stoker")));
        }
        events.add(
                new DecommissionEvent.DecommissionStarted(
                        new Decommission(c.node(), c.requeue(), c.at(), c.by())));
        events.add(
                new Event.NodeDrained(
                        node.id(),
                        c.by(),
                        "decommission" + (c.reason().isEmpty() ? "" : ": " + c.reason()),
                        DrainSource.OPERATOR));
        return Decision.done(events, node.id());
    }

    static Decision cancelDecommission(ClusterState state, String name, String by) {
        if (!state.decommissions().containsKey(name)) {
            return Decision.nothing("node %s is not decommissioned".formatted(name));
        }
        var events =
                new ArrayList<Event>(
                        List.of(new DecommissionEvent.DecommissionCancelled(name, by)));
        if (state.knownNode(name) instanceof Node node) {
            events.add(new Event.NodeUndrained(node.id(), by));
        }
        return Decision.done(events, 0);
    }
}
