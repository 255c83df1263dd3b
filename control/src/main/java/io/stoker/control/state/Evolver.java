package io.stoker.control.state;

import io.stoker.control.bounds.Invariant;
import io.stoker.model.DecommissionEvent;
import io.stoker.model.ElasticRules;
import io.stoker.model.Event;
import io.stoker.model.FaultImage;
import io.stoker.model.FeatureLevel;
import io.stoker.model.IssuerUserEvent;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.NodeSelector;
import io.stoker.model.NodeState;
import io.stoker.model.PodEvent;
import io.stoker.model.PoolEvent;
import io.stoker.model.PriceEvent;
import io.stoker.model.ReplacementEvent;
import io.stoker.model.SecretEvent;
import io.stoker.model.ServiceEvent;
import io.stoker.model.StateImage.KeyImage;
import io.stoker.model.UserEvent;
import io.stoker.model.WorkerState;
import io.stoker.model.feature.RefusedNodes;
import io.stoker.model.reason.DrainSource;
import io.stoker.scheduler.reservation.Claims;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Applies events to the state: changes, and chooses nothing. An event that reaches this point
/// always applies; one that cannot is a [Invariant.Violation].
public final class Evolver {

    /// Closed faults that are kept for people to look at.
    static final int CLOSED_FAULTS_KEPT = 500;

    private Evolver() {}

    /// Moves the state's clock to the time of the entry that is about to be applied.
    public static void begin(ClusterState state, long at) {
        state.lastAt = at;
        state.scheduling.clock(at);
    }

    public static void applied(ClusterState state, long index) {
        state.appliedIndex = index;
    }

    public static void evolve(ClusterState state, long at, Event event) {
        switch (event) {
            // What happens to each job comes first: the cases are tried in turn.
            case Event.JobSubmitted e -> submitted(state, at, e);
            case Event.GangPlaced e -> placed(state, at, e);
            case Event.WorkerStarted e -> {
                Worker worker = worker(state, e.jobId(), e.epoch(), e.rank());
                worker.state = WorkerState.RUNNING;
                worker.startedAt = at;
                worker.attempt.started++;
            }
            case Event.JobStarted e -> {
                Job job = job(state, e.jobId());
                Attempt attempt = live(job);
                attempt.startedAt = at;
                job.state = JobState.RUNNING;
                state.scheduling.running().started(attempt.epoch, at);
                ArrayEvolver.started(job, at);
                if (job.firstStartedAt == 0) {
                    job.firstStartedAt = at;
                }
            }
            case Event.WorkerExited e -> {
                Worker worker = worker(state, e.jobId(), e.epoch(), e.rank());
                worker.state = WorkerState.EXITED;
                worker.exitedAt = at;
                worker.exit = e.exit();
                if (!worker.left()) {
                    worker.attempt.exited++;
                    ResizeEvolver.memberExited(state, worker);
                }
            }
            case Event.AttemptEnded e -> attemptEnded(state, at, e);
            case Event.AllocationReleased e -> {
                Worker worker = worker(state, e.jobId(), e.epoch(), e.rank());
                Ledger.release(state, at, worker);
                state.waits.refresh(worker.job);
                reindex(state, worker.job);
            }
            case Event.JobFinished e -> finished(state, at, e);
            case Event.JobForgotten e -> forgotten(state, e);
            case Event.TaskDiverged e -> ArrayEvolver.diverged(state, e);
            case Event.KeyUsed e ->
                    state.keys.put(e.key().key(), new KeyImage(e.key(), e.jobId(), at));
            case Event.KeyForgotten e -> state.keys.remove(e.key());
            case Event.JobHeld e -> {
                Job job = job(state, e.jobId());
                job.heldBy = e.by();
                reindex(state, job);
            }
            case Event.JobReleased e -> {
                Job job = job(state, e.jobId());
                job.heldBy = "";
                reindex(state, job);
            }
            case Event.JobResumed e -> {
                Job job = job(state, e.jobId());
                job.pausedUntil = 0;
                reindex(state, job);
            }
            case Event.PriorityChanged e -> {
                Job job = job(state, e.jobId());
                respecify(state, job, job.spec.withPriority(e.priority()));
            }
            case PodEvent e -> PodEvolver.evolve(state, at, job(state, e.jobId()), e);
            case Event.NodeSelectorChanged e ->
                    nodesChanged(
                            state,
                            e.jobId(),
                            spec -> NodeSelector.with(spec, e.role(), e.selector()));
            case Event.RefusedNodesChanged e ->
                    nodesChanged(
                            state, e.jobId(), new RefusedNodes(e.nodeIds(), e.retryAt())::applyTo);
            case Event.TimeLimitChanged e -> {
                Job job = job(state, e.jobId());
                respecify(
                        state,
                        job,
                        job.spec.withTime(job.spec.time().withLimitMillis(e.limitMillis())));
                state.free.stir(); // Backfilling has planned around the old end.
            }
            case Event.QueueOfJobChanged e -> queueChanged(state, job(state, e.jobId()), e);
            case Event.JobRightSized e -> {
                Job job = job(state, e.jobId());
                respecify(state, job, e.size().applyTo(job.spec));
            }
            case Event.JobScaled e -> {
                Job job = job(state, e.jobId());
                ElasticRules rules = job.spec.elastic().withWanted(e.workers());
                respecify(state, job, job.spec.withElastic(rules));
            }
            case Event.DependenciesChanged e -> {
                Job job = job(state, e.jobId());
                state.waits.remove(job);
                job.spec = job.spec.withDependencies(e.dependencies());
                PromisesEvolver.keepPlace(state, job);
                state.waits.add(state, job);
                ArrayEvolver.dependenciesChanged(state, job, e);
                reindex(state, job);
            }
            case Event.GangClaimed e -> {
                Job job = job(state, e.jobId());
                job.claimed = true;
                state.scheduling
                        .claims()
                        .keep(new Claims.Claim(job.pending(), e.workers(), job.eligible()));
                reindex(state, job);
            }
            case Event.ClaimDropped e -> {
                Job job = job(state, e.jobId());
                unclaim(state, job);
                state.free.stir(); // Jobs that were refused may have the place now.
                reindex(state, job);
            }
            case Event.DeadlinePromised e ->
                    PromisesEvolver.set(state, job(state, e.jobId()), e.promise());
            case Event.DeadlineAtRisk e ->
                    PromisesEvolver.set(state, job(state, e.jobId()), e.promise());
            case Event.GangGrown e ->
                    ResizeEvolver.grown(state, at, live(job(state, e.jobId())), e);
            case Event.GangShrunk e ->
                    ResizeEvolver.shrunk(state, at, live(job(state, e.jobId())), e);
            case ReplacementEvent e ->
                    ResizeEvolver.changed(
                            state, at, worker(state, e.jobId(), e.epoch(), 0).attempt, e);
            case Event.CheckpointReported e -> {
                Worker worker = worker(state, e.jobId(), e.epoch(), e.rank());
                CheckpointEvolver.reported(state, worker.job, worker.attempt, at, e);
            }
            case Event.CheckpointAsked e -> {
                Job job = job(state, e.jobId());
                job.checkpoints = job.checkpoints.withAsked(Optional.of(e.asked()));
            }
            case Event.CheckpointMissed e -> CheckpointEvolver.missed(job(state, e.jobId()), at, e);
            case Event.StragglerFound _, Event.RecoveryChosen _ -> {} // The job's history shows it.
            case Event.JobRequeued e -> requeued(state, at, e);
            case Event.NodeJoined e -> joined(state, at, e);
            case Event.NodeReturned e -> returned(state, at, e);
            case Event.ForeignUseChanged e -> state.foreign.evolve(state, e.use());
            case Event.NodeSuspected e ->
                    moveNode(state, at, e.nodeId(), NodeState.SUSPECT, "silent");
            case Event.NodeCleared e -> moveNode(state, at, e.nodeId(), NodeState.UP, "");
            case Event.NodeLeaseChanged e -> {
                state.leases.put(e.lease().nodeId(), e.lease());
                Node node = node(state, e.lease().nodeId());
                if (node.state == NodeState.SUSPECT && e.lease().stopMillis() > 0) {
                    node.stateReason = "agent stopped";
                }
            }
            case Event.NodeLost e -> moveNode(state, at, e.nodeId(), NodeState.LOST, e.reason());
            case Event.NodeDrained e -> setDrain(state, e.nodeId(), true, e.source(), e.reason());
            case Event.NodeUndrained e ->
                    setDrain(state, e.nodeId(), false, DrainSource.OPERATOR, "");
            case Event.NodeRemoved e -> removed(state, at, node(state, e.nodeId()));
            case Event.NodeSuspended e -> state.suspended.suspend(state, at, e);
            case Event.NodeForgotten e ->
                    forgetNode(state, new Node(state.suspended.drop(state, e.nodeId())));
            case Event.FaultOpened e -> {
                state.tally.failed(node(state, e.nodeId()).spec, e.fault());
                state.faultHistories.opened(state, at, node(state, e.nodeId()), e);
                state.nextFaultId = e.faultId() + 1;
                state.note(
                        new FaultImage(e.faultId(), e.nodeId(), e.fault(), at, e.quarantined(), 0));
                refreshFaultyGpus(state, e.nodeId());
                boundFaults(state);
            }
            case Event.FaultClosed e -> {
                FaultImage open = state.faults.get(e.faultId());
                Invariant.require(open != null, "fault %d is not known", e.faultId(), 0);
                if (open != null) {
                    state.note(
                            new FaultImage(
                                    open.id(),
                                    open.nodeId(),
                                    open.report(),
                                    open.openedAt(),
                                    open.quarantined(),
                                    at));
                    state.faultHistories.closed(at, open);
                    refreshFaultyGpus(state, open.nodeId());
                }
            }
            case Event.QueueChanged e -> {
                state.queues.put(e.queue().name(), e.queue());
                state.scheduling.define(e.queue());
                state.waiting.queuesChanged(state);
                state.placementsChanged();
            }
            case Event.QueueDeleted e -> {
                state.queues.remove(e.name());
                state.scheduling.forget(e.name());
                state.waiting.queuesChanged(state);
                state.placementsChanged();
            }
            case Event.PolicyChanged e -> {
                state.policy = e.policy();
                state.scheduling.setPolicy(e.policy());
                state.placementsChanged();
            }
            case UserEvent e -> state.users.evolve(state, e.user());
            case Event.UsageChanged e -> state.tokenUsage.evolve(state, e);
            case SecretEvent e -> state.secrets.evolve(state, e);
            case IssuerUserEvent e -> state.issuerUsers.evolve(state, e);
            case DecommissionEvent e -> state.decommissions.evolve(state, e);
            case PriceEvent.RateSet e -> state.rates.evolve(state, e);
            case PoolEvent e -> state.pools.evolve(state, e);
            case ServiceEvent e -> state.services.evolve(state, e);
            case Event.ScheduleEvent e -> state.schedules.evolve(e);
            case Event.PowerEvent e -> state.powerBudgets.evolve(state, e);
            case Event.TokenCreated e -> state.tokens.put(e.token().id(), e.token());
            case Event.TokenRevoked e -> state.tokens.remove(e.id());
            case Event.SigningKeySet e -> state.signingKey = Optional.of(e.key());
            case Event.TimelineStarted e -> state.timelines.store(state, e.timeline());
            case Event.FeatureLevelRaised e -> state.setFeatureLevel(e.level());
            case Event.ReservationEvent e -> state.reservations.evolve(state, e);
            case Event.GeneratorChanged e -> state.generator = e.generator();
        }
    }

    private static void submitted(ClusterState state, long at, Event.JobSubmitted e) {
        var job = new Job(e.jobId(), state.parts.share(e.spec()), at);
        job.pausedUntil = e.pausedUntil();
        job.heldBy = e.spec().held() ? e.spec().user() : "";
        state.nextJobId = e.jobId() + 1;
        state.jobs.put(job);
        if (e.spec().array().isPresent()) {
            ArrayEvolver.submitted(state, job);
        }
        state.scheduling.windows().selections().count(job.spec, 1);
        state.waiting.count(job, 1);
        e.spec().externalId().ifPresent(id -> state.externalIds.put(id, job.id));
        state.waits.refresh(job);
        state.waits.add(state, job);
        reindex(state, job);
    }

    private static void placed(ClusterState state, long at, Event.GangPlaced e) {
        Job job = job(state, e.jobId());
        Invariant.require(job.eligible(), "I3: job %d placed while not eligible", job.id, 0);
        Invariant.require(
                e.attempt() == job.attemptCount + 1, "I3: job %d attempt %d", job.id, e.attempt());
        Invariant.require(
                job.spec.mayStartWith(e.workers().size()),
                "I2: job %d got %d",
                job.id,
                e.workers().size());
        var attempt = new Attempt(job, e.attempt(), e.epoch(), at, e.workers());
        for (Worker worker : attempt.all()) {
            Ledger.hold(state, worker);
        }
        state.free.settle(job.spec.topology(), e.workers());
        job.addAttempt(attempt);
        state.waiting.count(job, -1);
        job.state = JobState.SCHEDULED;
        ArrayEvolver.placed(job);
        state.nextEpoch = e.epoch() + 1;
        state.pending.remove(job.id);
        unclaim(state, job);
        state.scheduling.running().placed(job.pending(), e.epoch(), at, e.workers());
        unpromise(state, job);
        state.waits.refresh(job);
    }

    private static void attemptEnded(ClusterState state, long at, Event.AttemptEnded e) {
        Job job = job(state, e.jobId());
        Attempt attempt = live(job);
        Invariant.require(
                attempt.epoch == e.epoch(), "I3: job %d epoch %d is not live", job.id, e.epoch());
        attempt.endedAt = at;
        job.attemptEnded();
        SavedWork.ended(job, attempt, at, e.cause());
        CheckpointEvolver.attemptEnded(job, attempt, at, e.cause());
        attempt.cause = e.cause();
        attempt.message = e.message();
        job.draining += attempt.holding;
        ArrayEvolver.attemptEnded(job);
        Ledger.settleLeavers(state, job, attempt);
        if (state.accountant != null) {
            state.accountant.attemptEnded(job.id, attempt.image());
        }
        state.waits.refresh(job);
        state.scheduling.running().ending(attempt.epoch, at);
        for (Worker worker : attempt.workers) {
            if (!worker.exited()) {
                worker.state = WorkerState.STOPPING;
            }
        }
    }

    private static void requeued(ClusterState state, long at, Event.JobRequeued e) {
        Job job = job(state, e.jobId());
        Invariant.require(!job.state.terminal(), "I3: job %d is terminal", job.id, 0);
        state.waiting.count(job, -1);
        job.state = JobState.PENDING;
        state.waiting.count(job, 1);
        job.queuedAt = at;
        if (job.beginsWindow(e)) {
            job.retriesSince = at;
        }
        job.retries = e.retries();
        job.requeues++;
        job.pausedUntil = e.pausedUntil();
        job.cause = e.cause();
        if (e.avoidNodeId() >= 0) {
            job.avoid(e.avoidNodeId());
        }
        PromisesEvolver.waitsAgain(state, job);
        reindex(state, job);
    }

    private static void finished(ClusterState state, long at, Event.JobFinished e) {
        Job job = job(state, e.jobId());
        Invariant.require(!job.state.terminal(), "I3: job %d is terminal already", job.id, 0);
        Invariant.require(
                e.state().terminal(), "I3: job %d finished in no terminal state", job.id, 0);
        CheckpointEvolver.countStored(state, job, -1);
        state.waiting.count(job, -1);
        job.state = e.state();
        job.finishedAt = at;
        job.cause = e.cause();
        job.exitCode = e.exitCode();
        job.message = e.message();
        job.cancelSource = e.cancelSource();
        ArrayEvolver.finished(state, job, at);
        state.finished.addLast(job);
        state.scheduling.windows().selections().count(job.spec, -1);
        unpromise(state, job);
        state.pending.remove(job.id);
        unclaim(state, job);
        state.waits.remove(job);
        state.waits.refresh(job);
        Ledger.reportIfOver(state, job);
        if (job.state == JobState.COMPLETED && job.tasks == null) {
            state.pending.learn(job.progress().attainedGpuMillis());
        }
    }

    private static void forgotten(ClusterState state, Event.JobForgotten e) {
        Job job = job(state, e.jobId());
        Invariant.require(job.over(), "job %d forgotten too early", job.id, 0);
        state.forgotten = state.forgotten.plus(job.account);
        state.jobs.remove(job.id);
        if (job.tasks != null) {
            state.arrays.remove(job.id);
        }
        if (!state.externalIds.isEmpty()) {
            job.spec.externalId().ifPresent(state.externalIds::remove);
        }
        Invariant.require(
                state.finished.removeFirstOccurrence(job), "job %d is not finished", job.id, 0);
    }

    private static void joined(ClusterState state, long at, Event.NodeJoined e) {
        var node = new Node(e.nodeId(), e.spec(), e.incarnation(), at);
        while (state.nodeSlots.size() <= e.nodeId()) {
            state.nodeSlots.add(null);
        }
        state.nodeSlots.set(e.nodeId(), node);
        state.nodesByName.put(e.spec().name(), node);
        state.nextNodeId = Math.max(state.nextNodeId, e.nodeId() + 1);
        boolean resumed = state.suspended.containsKey(node.id);
        if (resumed) {
            state.suspended.resume(state, node);
        }
        state.free.addNode(node.id, node.spec);
        state.tally.came(at, node.spec);
        if (resumed) {
            refreshFaultyGpus(state, node.id);
        }
    }

    private static void removed(ClusterState state, long at, Node node) {
        if (node.state != NodeState.LOST) {
            state.tally.went(at, node.spec);
        }
        Invariant.require(node.holders().isEmpty(), "I1: node %d removed while held", node.id, 0);
        state.foreign.drop(state, node.id);
        state.nodeSlots.set(node.id, null);
        state.leases.remove(node.id);
        state.nodesByName.remove(node.spec.name());
        if (!state.suspended.containsKey(node.id)) {
            state.free.removeNode(node.id);
            forgetNode(state, node);
        }
    }

    private static void forgetNode(ClusterState state, Node node) {
        state.faultHistories.remove(node.id);
        if (state.accountant != null) {
            state.accountant.nodeRemoved(node.id, node.spec.name());
        }
    }

    private static void setDrain(
            ClusterState state, int nodeId, boolean drained, DrainSource source, String reason) {
        Node node =
                Invariant.present(
                        state.knownNode(nodeId), "node %d is not in the state", nodeId, 0);
        node.drained = drained;
        node.drainSource = source;
        node.drainReason = reason;
        nodeChanged(state, node);
    }

    private static void nodeChanged(ClusterState state, Node node) {
        if (state.suspended.containsKey(node.id)) {
            state.suspended.update(state, node);
        } else {
            state.free.setOpen(node.id, node.open());
            state.free.setFaulty(node.id, node.faultyGpus);
        }
    }

    private static void returned(ClusterState state, long at, Event.NodeReturned e) {
        Node node = node(state, e.nodeId());
        if (state.featureLevel >= FeatureLevel.SIXTH && node.spec.differsInLabelsOnly(e.spec())) {
            state.free.addNode(node.id, e.spec());
            node.spec = e.spec();
        } else if (!node.spec.equals(e.spec())) {
            if (node.keepsWorkersAs(e.spec(), state.featureLevel)) {
                state.foreign.grow(state, node, e.spec());
            } else {
                Invariant.require(
                        node.holders().isEmpty(), "I1: node %d changed while held", node.id, 0);
                state.foreign.drop(state, node.id);
                state.free.removeNode(node.id);
                state.free.addNode(node.id, e.spec());
            }
            if (node.state != NodeState.LOST) {
                state.tally.went(at, node.spec);
                state.tally.came(at, e.spec());
            }
            node.spec = e.spec();
        }
        node.incarnation = e.incarnation();
        moveNode(state, at, node.id, NodeState.UP, "");
        refreshFaultyGpus(state, node.id);
    }

    private static void moveNode(
            ClusterState state, long at, int nodeId, NodeState to, String reason) {
        Node node = node(state, nodeId);
        if (node.state != to) {
            node.stateSince = at;
            state.tally.moves(at, node.spec, node.state, to);
        }
        node.state = to;
        node.stateReason = reason;
        state.free.setOpen(node.id, node.open());
    }

    private static void refreshFaultyGpus(ClusterState state, int nodeId) {
        Node node = state.knownNode(nodeId);
        if (node == null) {
            return;
        }
        long mask = 0;
        for (FaultImage fault : state.openFaults.values()) {
            if (fault.nodeId() == nodeId && fault.quarantined() && fault.report().gpu() >= 0) {
                mask |= 1L << fault.report().gpu();
            }
        }
        node.faultyGpus = mask;
        nodeChanged(state, node);
    }

    private static void boundFaults(ClusterState state) {
        if (state.faults.size() <= 2 * CLOSED_FAULTS_KEPT) {
            return;
        }
        int[] surplus = {CLOSED_FAULTS_KEPT};
        state.faults.removeIf(fault -> fault.closedAt() != 0 && surplus[0]-- > 0);
    }

    private static void nodesChanged(
            ClusterState state, long jobId, UnaryOperator<JobSpec> change) {
        Job job = job(state, jobId);
        var selections = state.scheduling.windows().selections();
        state.pending.remove(job.id);
        selections.count(job.spec, -1);
        job.spec = change.apply(job.spec);
        PromisesEvolver.keepPlace(state, job);
        selections.count(job.spec, 1);
        PromisesEvolver.waitsAgain(state, job);
        reindex(state, job);
    }

    private static void queueChanged(ClusterState state, Job job, Event.QueueOfJobChanged e) {
        state.waiting.count(job, -1);
        CheckpointEvolver.countStored(state, job, -1);
        respecify(state, job, e.defaults().withDefaults(job.spec.withQueue(e.queue())));
        CheckpointEvolver.countStored(state, job, 1);
        state.waiting.count(job, 1);
    }

    /// The job wants something else from now on, whether it waits or runs.
    static void respecify(ClusterState state, Job job, JobSpec spec) {
        state.pending.remove(job.id);
        job.spec = spec;
        PromisesEvolver.keepPlace(state, job);
        Attempt attempt = job.liveAttempt();
        if (attempt != null) {
            state.scheduling.running().changed(attempt.epoch, job.pending());
        }
        reindex(state, job);
    }

    static void reindex(ClusterState state, Job job) {
        boolean listed = state.pending.contains(job.id);
        if (job.listed() && !listed) {
            state.enqueue(job);
        } else if (!job.listed() && listed) {
            state.pending.remove(job.id);
        }
        if (job.claimed) {
            state.scheduling.claims().changed(job.pending(), job.eligible());
        }
    }

    private static void unclaim(ClusterState state, Job job) {
        if (job.claimed) {
            job.claimed = false;
            state.scheduling.claims().drop(job.id);
        }
    }

    /// Its place is not kept any more.
    private static void unpromise(ClusterState state, Job job) {
        if (job.promise != null) {
            state.scheduling.promised().remove(job.id);
        }
    }

    private static Job job(ClusterState state, long id) {
        return Invariant.present(state.jobs.get(id), "job %d is not in the state", id, 0);
    }

    private static Node node(ClusterState state, int id) {
        return Invariant.present(state.node(id), "node %d is not in the state", id, 0);
    }

    static Attempt live(Job job) {
        return Invariant.present(job.liveAttempt(), "I3: job %d has no live attempt", job.id, 0);
    }

    private static Worker worker(ClusterState state, long jobId, long epoch, int rank) {
        Attempt attempt =
                Invariant.present(
                        job(state, jobId).attemptOf(epoch), "job %d has no epoch %d", jobId, epoch);
        return attempt.at(rank);
    }
}
