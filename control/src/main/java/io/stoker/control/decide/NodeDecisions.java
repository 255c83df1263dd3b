package io.stoker.control.decide;

import io.stoker.control.node.HardwareChanges;
import io.stoker.control.node.Registration;
import io.stoker.control.pool.decide.NodeIdentity;
import io.stoker.control.pool.decide.PoolDecisions;
import io.stoker.control.pool.decide.SuspendedResults;
import io.stoker.control.repair.Quarantine;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.event.TopologyEvent;
import io.stoker.model.feature.KubeNodes;
import io.stoker.model.health.FaultKind;
import io.stoker.model.health.FaultReport;
import io.stoker.model.image.FaultImage;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeLocations;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeState;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.worker.WorkerState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Decisions about nodes: how they come, fall silent, break and go.
final class NodeDecisions {

    private NodeDecisions() {}

    static Decision register(ClusterState state, Command.RegisterNode c) {
        Node node = state.nodesByName().get(c.spec().name());
        NodeSpec offered = state.locate(NodeTestDecisions.withoutLabel(state, c.spec()));
        if (node == null) {
            if (state.decommissions().containsKey(c.spec().name())) {
                return Decision.refused(
                        new Rejection.NodeBusy(
                                c.spec().name(),
                                "it was decommissioned; stop its agent, or run `stoker decommission --cancel %s`"
                                        .formatted(c.spec().name())));
            }
            int id = NodeIdentity.number(state, c.spec().name());
            String text = new Registration(c.incarnation(), c.number()).text();
            var events = new ArrayList<>(NodeIdentity.join(state, offered, text));
            events.addAll(NodeTestDecisions.registered(state, id, c.spec()));
            return Decision.done(events, id);
        }
        var last = Registration.read(node.incarnation());
        var registration = new Registration(c.incarnation(), c.number());
        if (registration.overtakenBy(last)) {
            return Decision.nothing(
                    "node %s has registered again since".formatted(node.spec().name()));
        }
        var events = new ArrayList<Event>();
        NodeSpec spec = accepted(state, node, offered, c, last.sameLife(registration));
        boolean keepsWorkers = node.keepsWorkersAs(spec, state.featureLevel());
        // On other hardware, nothing that is held can be carried over.
        Predicate<Worker> gone =
                keepsWorkers
                        ? missingWorkers(state, node, c, last.sameLife(registration))
                        : _ -> true;
        loseWorkers(state, c.at(), node, gone, "the node came back without it", events);
        if (keepsWorkers && moves(state, node.spec(), spec)) {
            events.add(new Event.NodeMoved(node.id(), node.movedTo(spec)));
        }
        events.add(new Event.NodeReturned(node.id(), spec, registration.text()));
        events.addAll(NodeTestDecisions.registered(state, node.id(), c.spec()));
        for (FaultImage fault : state.openFaults().values()) {
            if (fault.nodeId() == node.id() && fault.report().gpu() < 0) {
                events.add(new Event.FaultClosed(fault.id(), "recovery"));
            }
        }
        return Decision.done(events, node.id());
    }

    /// A worker may have been placed since the description was proposed.
    private static NodeSpec accepted(
            ClusterState state,
            Node node,
            NodeSpec offered,
            Command.RegisterNode c,
            boolean sameLife) {
        if (state.has(ClusterFeature.GROWING_NODES)
                && KubeNodes.is(node.spec())
                && KubeNodes.is(offered)
                && node.spec().islands().isEmpty()
                && !node.holders().isEmpty()) {
            return node.grownTowards(offered, state.featureLevel());
        }
        return sameLife && state.has(ClusterFeature.LIVE_HARDWARE_CHANGES)
                ? HardwareChanges.accepted(offered, state, HardwareChanges.among(c.running()))
                : offered;
    }

    private static Predicate<Worker> missingWorkers(
            ClusterState state, Node node, Command.RegisterNode c, boolean sameLife) {
        Set<RunningWorker> known = new LinkedHashSet<>(sameLife ? c.running() : List.of());
        // A worker that was ordered during a reboot must not start before the test.
        boolean untested = NodeTestDecisions.rebooted(state, node.id(), c.spec());
        return worker -> (untested || ranOnce(worker)) && !known.contains(nameOf(worker));
    }

    private static boolean moves(ClusterState state, NodeSpec from, NodeSpec to) {
        return state.has(ClusterFeature.LIVE_TOPOLOGY_CHANGES)
                && !(NodeLocations.Location.of(from).equals(NodeLocations.Location.of(to))
                        && from.islands().equals(to.islands()));
    }

    static Decision setTopology(ClusterState state, Command.SetTopology c) {
        var events = new ArrayList<Event>();
        events.add(new TopologyEvent.TopologySet(c.locations(), c.by()));
        for (Node node : state.knownNodes()) {
            NodeSpec spec = c.locations().locate(node.spec());
            if (!spec.equals(node.spec())) {
                events.add(new Event.NodeMoved(node.id(), spec));
            }
        }
        return Decision.done(events, 0);
    }

    // A worker that was only ordered has left no trace yet, so its order is sent again; one that
    // exited
    // has said so.
    private static boolean ranOnce(Worker worker) {
        return worker.state() == WorkerState.RUNNING || worker.state() == WorkerState.STOPPING;
    }

    private static RunningWorker nameOf(Worker worker) {
        return new RunningWorker(worker.job().id(), worker.attempt().epoch(), worker.rank());
    }

    static Decision suspect(ClusterState state, Command.SuspectNode c) {
        Node node = state.node(c.nodeId());
        if (node == null || node.state() != NodeState.UP) {
            return Decision.nothing("node %d is not up".formatted(c.nodeId()));
        }
        return suspended(state, node)
                .orElseGet(() ->
                        Decision.done(List.of(new Event.NodeSuspected(node.id())), node.id()));
    }

    /// A node that its pool has ordered to stop is expected to go silent, so that is no fault.
    static Optional<Decision> suspended(ClusterState state, Node node) {
        return node.holders().isEmpty() && state.pools().suspends(node.spec().name())
                ? Optional.of(
                        Decision.done(NodeIdentity.suspend(state, node, "its pool"), node.id()))
                : Optional.empty();
    }

    static Decision clear(ClusterState state, Command.ClearSuspicion c) {
        Node node = state.node(c.nodeId());
        if (node == null || node.state() != NodeState.SUSPECT) {
            return Decision.nothing("node %d is not suspected".formatted(c.nodeId()));
        }
        if (node.leaseExpired()) {
            // Its registration stops the workers that were given up.
            return Decision.nothing("node %d must register again".formatted(c.nodeId()));
        }
        return Decision.done(List.of(new Event.NodeCleared(node.id())), node.id());
    }

    static Decision lose(ClusterState state, Command.LoseNode c) {
        Node node = state.node(c.nodeId());
        if (node == null) {
            return Decision.refused(new Rejection.UnknownNode("number " + c.nodeId()));
        }
        if (node.state() == NodeState.LOST) {
            return Decision.nothing("node %s is lost already".formatted(node.spec().name()));
        }
        if (!c.seen().isEmpty() && !c.seen().equals(node.incarnation())) {
            return Decision.nothing("node %s has registered since".formatted(node.spec().name()));
        }
        Optional<Decision> suspended = suspended(state, node);
        if (suspended.isPresent()) {
            return suspended.get();
        }
        var events = new ArrayList<Event>();
        events.add(new Event.NodeLost(node.id(), c.reason()));
        boolean reported =
                state.openFaults().values().stream()
                        .anyMatch(f -> f.nodeId() == node.id() && f.report().gpu() < 0);
        if (!reported) {
            var silent = new FaultReport(FaultKind.NODE_SILENT, -1, false, c.reason());
            events.add(new Event.FaultOpened(state.nextFaultId(), node.id(), silent, false));
        }
        loseWorkers(
                state,
                c.at(),
                node,
                _ -> true,
                "node %s was lost: %s".formatted(node.spec().name(), c.reason()),
                events);
        return Decision.done(events, node.id());
    }

    /// Adds the end of every worker of a node that is gone. Several workers of one gang end its
    /// attempt once.
    static void loseWorkers(
            ClusterState state,
            long at,
            Node node,
            Predicate<Worker> gone,
            String message,
            List<Event> events) {
        List<Worker> victims =
                node.holders().stream()
                        .filter(gone)
                        .sorted(
                                Comparator.comparingLong((Worker w) -> w.job().id())
                                        .thenComparingLong(w -> w.attempt().epoch())
                                        .thenComparingInt(Worker::rank))
                        .toList();
        var exit = new WorkerExit(137, Cause.NODE, message);
        int next = 0;
        while (next < victims.size()) {
            Attempt attempt = victims.get(next).attempt();
            int end = next;
            while (end < victims.size() && victims.get(end).attempt() == attempt) {
                end++;
            }
            loseGangMembers(state, at, victims.subList(next, end), exit, events);
            next = end;
        }
    }

    private static void loseGangMembers(
            ClusterState state,
            long at,
            List<Worker> victims,
            WorkerExit exit,
            List<Event> events) {
        Attempt attempt = victims.getFirst().attempt();
        Job job = victims.getFirst().job();
        Set<Worker> lost = new LinkedHashSet<>(victims);
        Optional<WorkerExit> end =
                !attempt.live() || victims.stream().allMatch(one -> one.left() || one.spare())
                        ? Optional.empty()
                        : WorkerLoss.decide(state, victims, exit, events);
        for (Worker victim : victims) {
            if (!victim.exited() && !victim.spare()) {
                events.add(new Event.WorkerExited(job.id(), attempt.epoch(), victim.rank(), exit));
            }
        }
        if (end.isEmpty()) {
            for (Worker victim : victims) {
                events.add(new Event.AllocationReleased(job.id(), attempt.epoch(), victim.rank()));
            }
            if (!attempt.live()) {
                ReplicaDecisions.abandon(state, attempt, exit.message(), events);
            }
            return;
        }
        events.add(
                new Event.AttemptEnded(
                        job.id(),
                        attempt.number(),
                        attempt.epoch(),
                        exit.cause(),
                        end.get().message(),
                        0));
        for (Worker worker : attempt.workers()) {
            if (worker.holding() && (worker.exited() || lost.contains(worker))) {
                events.add(new Event.AllocationReleased(job.id(), attempt.epoch(), worker.rank()));
            }
        }
        SpareDecisions.release(attempt, events);
        int nodeId = victims.getFirst().allocation().nodeId();
        if (!ReplicaDecisions.abandon(state, attempt, exit.message(), events)) {
            FailureDecisions.after(state, at, job, exit, end.get().message(), nodeId, events);
        }
    }

    static Decision remove(ClusterState state, Command.RemoveNode c) {
        Node node = state.knownNode(c.nodeId());
        if (node == null) {
            return Decision.refused(new Rejection.UnknownNode("number " + c.nodeId()));
        }
        if (!node.holders().isEmpty()) {
            return busy(
                    node,
                    "%d workers hold GPUs there; drain it and wait, or cancel them"
                            .formatted(node.holders().size()));
        }
        if (node.state() != NodeState.LOST && !node.drained()) {
            return busy(node, "only a drained or lost node can be removed; drain it first");
        }
        Optional<Long> result = state.results().onlyOn(state, node);
        if (result.isPresent() && !PoolDecisions.isPool(state, c.by())) {
            return busy(
                    node,
                    "it has the only copy of job %d's result; `stoker decommission` moves results first"
                            .formatted(result.get()));
        }
        if (!PoolDecisions.isPool(state, c.by())) {
            return SuspendedResults.loss(state, node)
                    .map(why -> busy(node, why))
                    .orElseGet(() ->
                            Decision.done(
                                    NodeIdentity.remove(state, node.id(), c.by()), node.id()));
        }
        return state.suspended().containsKey(node.id())
                ? Decision.nothing("node %s is suspended already".formatted(node.spec().name()))
                : Decision.done(NodeIdentity.suspend(state, node, c.by()), node.id());
    }

    static Decision fault(ClusterState state, Command.ReportFault c) {
        Node node = state.node(c.nodeId());
        if (node == null) {
            return Decision.refused(new Rejection.UnknownNode("number " + c.nodeId()));
        }
        FaultReport report = c.fault();
        if (report.gpu() >= node.spec().gpus().size()) {
            return busy(
                    node,
                    "gpu: expected 0 to %d, found %d"
                            .formatted(node.spec().gpus().size() - 1, report.gpu()));
        }
        boolean deadGpu = report.kind() == FaultKind.GPU_ERROR && report.gpu() >= 0;
        boolean quarantined =
                deadGpu && (report.injected() || Quarantine.mayQuarantine(state, node));
        var events = new ArrayList<Event>();
        Optional<FaultImage> repeated = repeated(state, node, report, quarantined);
        if (repeated.isEmpty()) {
            events.add(new Event.FaultOpened(state.nextFaultId(), node.id(), report, quarantined));
        }
        if (deadGpu) {
            stopWorkersOn(state, c.at(), node, report, events);
        }
        return Decision.done(events, repeated.map(FaultImage::id).orElse(state.nextFaultId()));
    }

    /// Agents repeat a fault until it is acknowledged; a repetition opens no second one.
    private static Optional<FaultImage> repeated(
            ClusterState state, Node node, FaultReport report, boolean quarantined) {
        if (!state.has(ClusterFeature.ACKNOWLEDGED_FAULTS) || report.injected()) {
            return Optional.empty();
        }
        return state.openFaults().values().stream()
                .filter(open -> open.nodeId() == node.id() && open.report().equals(report))
                .filter(open -> open.quarantined() || !quarantined)
                .findFirst();
    }

    // The workers still live: their attempt ends now, what they hold is free when they are gone.
    private static void stopWorkersOn(
            ClusterState state, long at, Node node, FaultReport report, List<Event> events) {
        long gpuMask = 1L << report.gpu();
        var seen = new LinkedHashSet<Long>();
        List<Worker> struck =
                node.holders().stream()
                        .filter(w ->
                                (w.allocation().gpuMask() & gpuMask) != 0
                                        && w.attempt().live()
                                        && !w.left())
                        .sorted(
                                Comparator.comparingLong((Worker w) -> w.job().id())
                                        .thenComparingInt(Worker::rank))
                        .toList();
        for (Worker worker : struck) {
            if (worker.spare()) {
                SpareDecisions.strike(worker, struck, events);
            } else if (seen.add(worker.job().id())) {
                String text =
                        "a GPU of node %s failed: %s"
                                .formatted(node.spec().name(), report.message());
                List<Worker> own =
                        struck.stream().filter(one -> one.attempt() == worker.attempt()).toList();
                Optional<WorkerExit> end =
                        WorkerLoss.decide(state, own, new WorkerExit(0, Cause.GPU, text), events);
                if (end.isEmpty()) {
                    own.stream()
                            .filter(Worker::spare)
                            .map(ReplacementProgress::released)
                            .forEach(events::add);
                    continue;
                }
                WorkerExit exit = end.get();
                events.addAll(
                        JobEnds.endAttempt(
                                worker.job(), worker.attempt(), Cause.GPU, exit.message()));
                FailureDecisions.after(
                        state, at, worker.job(), exit, exit.message(), node.id(), events);
                if (!report.injected()) {
                    FailureDecisions.holdIfItBreaksGpus(state, at, worker.job(), events);
                }
            }
        }
    }

    static Decision clearFault(ClusterState state, Command.ClearFault c) {
        FaultImage fault = state.faults().get(c.faultId());
        if (fault == null || fault.closedAt() != 0) {
            return Decision.refused(new Rejection.UnknownFault(c.faultId()));
        }
        var events = new ArrayList<Event>(List.of(new Event.FaultClosed(c.faultId(), c.by())));
        if (fault.quarantined()
                && state.nodeTests().get(fault.nodeId()) instanceof NodeTestStatus test) {
            events.add(NodeTestDecisions.repaired(state, test));
        }
        return Decision.done(events, c.faultId());
    }

    static Decision busy(Node node, String wanted) {
        return Decision.refused(new Rejection.NodeBusy(node.spec().name(), wanted));
    }
}
