package io.stoker.control.loop;

import io.stoker.control.decide.ReplacementDecisions;
import io.stoker.control.fabric.ImexClaims;
import io.stoker.control.repair.OrderDeadlines;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.CheckpointReport.Outcome;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.event.Event;
import io.stoker.model.event.PodEvent;
import io.stoker.model.feature.JobFeature;
import io.stoker.model.feature.RefusedStarts;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.worker.Order;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.worker.WorkerState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Turns placements and ends into orders, and repeats those that nobody answered, within
/// [OrderDeadlines]. Agents take an order twice without harm, because it carries its attempt's
/// epoch.
public final class DispatchLoop implements Loop {

    /// What the rest of a gang gets once its checkpoint is safe.
    private static final long AFTER_SAVE_MILLIS = 5_000;

    /// The maximum grace of a worker whose successor waits for it.
    private static final long REPLACED_GRACE_MILLIS = 5_000;

    private final Timings config;
    private final StopGate gate;
    private final OrderDeadlines deadlines = new OrderDeadlines();
    private final ImexClaims channels = new ImexClaims();

    /// Soft: each worker's last order, in the order they were sent. Whether one was answered is
    /// read off the state when its time comes, so that answering costs nothing here.
    private final SequencedMap<Worker, Sent> sent = new LinkedHashMap<>();

    /// Soft: stops from a registration, sent again once the agent's stream is open. Agents before
    /// feature level 3 register without stopping their [Strays] first.
    private final TreeMap<Integer, List<Order>> strayStops = new TreeMap<>();

    /// Soft: jobs whose time limit may have changed while they were starting.
    private final Set<Long> retimed = new TreeSet<>();

    /// Soft: shared by the starts and reconnects of a large gang, until any membership changes.
    private @Nullable Musters lateStarts;

    private record Sent(Worker worker, WorkerState asked, long at, long ignoredMillis) {
        boolean unanswered() {
            return worker.holding() && worker.state() == asked;
        }
    }

    public DispatchLoop(Timings config, StopGate gate) {
        this.gate = gate;
        this.config = config;
    }

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        sent.clear();
        deadlines.clear();
        strayStops.clear();
        retimed.clear();
        channels.lead(state);
        lateStarts = null;
        for (Node node : state.nodes()) {
            resend(now, node, state, actions);
        }
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                Event.GangPlaced.class,
                (at, e, state, actions) -> {
                    Job job = state.jobs().get(e.jobId());
                    Attempt attempt = job == null ? null : job.attemptOf(e.epoch());
                    if (attempt != null) {
                        Muster muster = Muster.of(state, attempt);
                        for (Worker worker : attempt.workers()) {
                            start(at, worker, muster, state, actions);
                        }
                    }
                });
        subscribeToMembership(on);
        SpareOrders.subscribe(on);
        on.event(
                Event.AttemptEnded.class,
                (at, e, state, actions) -> {
                    retimed.remove(e.jobId());
                    Job job = state.jobs().get(e.jobId());
                    Attempt attempt = job == null ? null : job.attemptOf(e.epoch());
                    if (attempt != null) {
                        stopAll(at, attempt, state, actions);
                    }
                });
        on.event(
                Event.GraceSkipped.class,
                (at, e, state, actions) -> {
                    if (state.jobs().get(e.jobId()) instanceof Job job) {
                        job.attempts().forEach(attempt -> stopAll(at, attempt, state, actions));
                    }
                });
        on.event(
                Event.TimeLimitChanged.class,
                (at, e, state, actions) -> limitChanged(at, e.jobId(), state, actions));
        on.event(
                Event.JobStarted.class,
                (at, e, state, actions) -> {
                    if (!retimed.isEmpty() && retimed.remove(e.jobId())) {
                        limitChanged(at, e.jobId(), state, actions);
                    }
                });
        on.event(
                Event.CheckpointAsked.class,
                (at, e, state, actions) -> {
                    Job job = state.jobs().get(e.jobId());
                    Attempt attempt = job == null ? null : job.attemptOf(e.asked().epoch());
                    if (attempt != null) {
                        for (Worker worker : attempt.workers()) {
                            askToSave(at, worker, e.asked(), actions);
                        }
                    }
                });
        on.event(
                Event.CheckpointReported.class,
                (at, e, state, actions) -> {
                    if (e.complete() || e.report().outcome() == Outcome.UNANSWERED) {
                        answered(at, e, state, actions);
                    }
                });
    }

    private void subscribeToMembership(Subscriptions on) {
        on.event(
                PodEvent.WorkerMoved.class,
                (at, e, state, actions) -> {
                    if (e.fromNodeId() != e.to().nodeId()
                            && state.jobs().get(e.jobId()) instanceof Job job
                            && job.liveAttempt() instanceof Attempt live
                            && !live.at(e.to().rank()).spare()) {
                        start(at, live.at(e.to().rank()), Muster.of(state, live), state, actions);
                    }
                });
        on.event(
                Event.GangGrown.class,
                (at, e, state, actions) ->
                        resized(at, e.jobId(), e.epoch(), state, actions, ranksOf(e.joining())));
        on.event(
                Event.GangShrunk.class,
                (at, e, state, actions) ->
                        resized(at, e.jobId(), e.epoch(), state, actions, e.leaving()));
        on.event(Event.WorkerStarted.class, (_, e, state, actions) -> started(e, state, actions));
        on.event(Event.WorkerExited.class, (_, e, state, actions) -> exited(e, state, actions));
    }

    private void limitChanged(long now, long jobId, ClusterState state, Actions actions) {
        if (state.jobs().get(jobId) instanceof Job job
                && job.liveAttempt() instanceof Attempt live) {
            if (live.startedAt() == 0) {
                retimed.add(jobId);
            }
            for (Worker worker : live.workers()) {
                sendStopTime(now, worker, actions);
            }
        }
    }

    private static void sendStopTime(long now, Worker worker, Actions actions) {
        TimeRules time = worker.job().spec().time();
        long ranMillis = worker.attempt().startedAt() == 0 ? 0 : now - worker.attempt().startedAt();
        long toLimit = time.limitMillis() == 0 ? Long.MAX_VALUE : time.limitMillis() - ranMillis;
        long toDeadline = time.deadlineAt() == 0 ? Long.MAX_VALUE : time.deadlineAt() - now;
        actions.send(
                new Order.SetStopTime(
                        worker.allocation().nodeId(),
                        worker.job().id(),
                        worker.attempt().epoch(),
                        worker.rank(),
                        Math.min(toLimit, toDeadline),
                        toLimit < toDeadline ? Cause.TIMEOUT : Cause.DEADLINE));
    }

    private static void askToSave(
            long now, Worker worker, Checkpoints.Asked asked, Actions actions) {
        if (worker.state() == WorkerState.RUNNING) {
            actions.send(
                    new Order.AskToSave(
                            worker.allocation().nodeId(),
                            worker.job().id(),
                            worker.attempt().epoch(),
                            worker.rank(),
                            asked.why(),
                            asked.untilAt() - now));
        }
    }

    /// A gang that was told to stop has saved since, or nobody in it listens: nothing is gained by
    /// waiting for those of it that do not leave by themselves.
    private static void answered(
            long at, Event.CheckpointReported e, ClusterState state, Actions actions) {
        Job job = state.jobs().get(e.jobId());
        Attempt attempt = job == null ? null : job.attemptOf(e.epoch());
        boolean onNotice =
                attempt != null
                        && !attempt.live()
                        && at - e.report().agoMillis() - e.report().tookMillis()
                                >= attempt.endedAt();
        if (attempt == null || !onNotice) {
            return;
        }
        for (Worker worker : attempt.workers()) {
            if (worker.state() == WorkerState.STOPPING) {
                long graceMillis = worker.job().spec().stop().graceMillis();
                actions.send(stopOrder(worker, Math.min(graceMillis, AFTER_SAVE_MILLIS)));
            }
        }
    }

    private static List<Integer> ranksOf(List<Allocation> workers) {
        return workers.stream().map(Allocation::rank).toList();
    }

    /// Starts the workers that joined, stops those that left, and tells all others of it.
    private void resized(
            long at,
            long jobId,
            long epoch,
            ClusterState state,
            Actions actions,
            List<Integer> changed) {
        lateStarts = null;
        Job job = state.jobs().get(jobId);
        Attempt attempt = job == null ? null : job.attemptOf(epoch);
        if (attempt == null) {
            return;
        }
        Muster muster = Muster.of(state, attempt);
        for (int rank : changed) {
            Worker worker = attempt.at(rank);
            if (worker.left() && attempt.workerRetries().isPresent()) {
                if (!worker.exited()) {
                    tell(worker, muster, actions);
                    stop(at, worker, state, actions);
                }
            } else if (worker.left()) {
                stop(at, worker, state, actions);
            } else {
                start(at, worker, muster, state, actions);
            }
        }
        Set<Integer> known = new LinkedHashSet<>(changed);
        for (Worker worker : attempt.workers()) {
            if (!worker.left() && !known.contains(worker.rank())) {
                tell(worker, muster, actions);
            }
        }
    }

    /// A node drops a change for a worker that it does not know yet.
    private void started(Event.WorkerStarted e, ClusterState state, Actions actions) {
        Attempt live = ReplacementDecisions.live(state, e.jobId()).orElse(null);
        if (live != null && live.resizedAt() != 0) {
            tell(live.at(e.rank()), currentMuster(state, live), actions);
        }
    }

    private Muster currentMuster(ClusterState state, Attempt attempt) {
        lateStarts = lateStarts == null ? new Musters(state) : lateStarts;
        return lateStarts.of(attempt);
    }

    /// When the first member has finished, late workers learn that they may find nobody to join.
    private void exited(Event.WorkerExited e, ClusterState state, Actions actions) {
        Attempt live = ReplacementDecisions.live(state, e.jobId()).orElse(null);
        if (live != null
                && live.epoch() == e.epoch()
                && live.exited() == 1
                && live.resizedAt() != 0) {
            lateStarts = null;
            Muster muster = Muster.of(state, live);
            live.members().stream()
                    .filter(one -> one.late() && !one.exited())
                    .forEach(one -> tell(one, muster, actions));
        }
    }

    private static void tell(Worker worker, Muster muster, Actions actions) {
        actions.send(
                new Order.TellGang(
                        worker.allocation().nodeId(),
                        worker.job().id(),
                        worker.attempt().epoch(),
                        worker.rank(),
                        muster.seenBy(worker)));
    }

    public OrderDeadlines deadlines() {
        return deadlines;
    }

    /// A node's agent is there (again): tell it everything that still matters.
    public void connected(long now, int nodeId, ClusterState state, Actions actions) {
        Node node = state.node(nodeId);
        deadlines.connected(nodeId);
        Optional.ofNullable(strayStops.remove(nodeId)).ifPresent(all -> all.forEach(actions::send));
        if (node != null) {

            resend(now, node, state, actions);
            for (Worker worker : node.holders()) {
                resendStopTime(now, worker, actions);
            }
        }
    }

    /// The node may have missed a change of a time limit, also one under an earlier leader.
    private void resendStopTime(long now, Worker worker, Actions actions) {
        boolean started = worker.attempt().startedAt() != 0;
        if (!started && worker.attempt().live()) {
            retimed.add(worker.job().id());
        }
        if (worker.state() == WorkerState.RUNNING
                || started && worker.state() == WorkerState.ORDERED) {
            sendStopTime(now, worker, actions);
        }
    }

    /// A node registered with workers: those that belong to no attempt any more are stopped.
    public void registered(
            int nodeId, List<RunningWorker> running, ClusterState state, Actions actions) {
        List<Order> stops = new ArrayList<>();
        for (RunningWorker each : running) {
            if (!Strays.counted(each, nodeId, state)) {
                stops.add(
                        new Order.StopWorker(
                                nodeId, each.jobId(), each.epoch(), each.rank(), Cause.NODE, 0));
            }
        }
        stops.forEach(actions::send);
        strayStops.remove(nodeId);
        if (!stops.isEmpty()) {
            strayStops.put(nodeId, stops);
        }
    }

    /// Makes the muster of an attempt once for workers that follow each other: a gang of n workers
    /// that is slow to start is told of n times, not n times n.
    private static final class Musters {
        private final ClusterState state;
        private Optional<Attempt> attempt = Optional.empty();
        private Muster muster = Muster.NONE;

        Musters(ClusterState state) {
            this.state = state;
        }

        Muster of(Attempt wanted) {
            if (attempt.isEmpty() || attempt.get() != wanted) {
                attempt = Optional.of(wanted);
                muster = Muster.of(state, wanted);
            }
            return muster;
        }
    }

    private void resend(long now, Node node, ClusterState state, Actions actions) {
        Musters musters = new Musters(state);
        for (Worker worker : node.holders()) {
            switch (worker.state()) {
                case ORDERED -> start(now, worker, musters.of(worker.attempt()), state, actions);
                case STOPPING -> stop(now, worker, state, actions);
                case RUNNING -> {
                    if (worker.attempt().resizedAt() != 0) {
                        tell(worker, currentMuster(state, worker.attempt()), actions);
                    }
                    worker.job()
                            .checkpoints()
                            .asked()
                            .filter(asked -> asked.epoch() == worker.attempt().epoch())
                            .ifPresent(asked -> askToSave(now, worker, asked, actions));
                }
                case SPARE -> SpareOrders.send(worker, state, actions);
                case EXITED -> {}
            }
        }
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        long sentBefore = now - config.repeatOrderMillis();
        Musters musters = new Musters(state);
        while (!sent.isEmpty()
                && (sent.firstEntry().getValue().at() <= sentBefore
                        || !sent.firstEntry().getValue().unanswered())) {
            Sent next = sent.firstEntry().getValue();
            if (next.unanswered()) {
                repeat(now, next, musters, state, actions);
            } else {
                sent.pollFirstEntry();
            }
        }
        if (!sent.isEmpty()) {
            actions.wakeAt(sent.firstEntry().getValue().at() + config.repeatOrderMillis());
        }
    }

    private void repeat(long now, Sent last, Musters musters, ClusterState state, Actions actions) {
        Worker worker = last.worker();
        // Counting repeats leaves out the leader's own pauses.
        long ignoredMillis =
                deadlines.ignoredMillis(
                        state, worker, last.ignoredMillis(), config.repeatOrderMillis());
        sent.putLast(worker, new Sent(worker, last.asked(), now, ignoredMillis));
        deadlines.drain(now, state, worker, ignoredMillis).ifPresent(actions::propose);
        if (worker.state() != WorkerState.ORDERED) {
            stop(now, worker, state, actions);
        } else if (deadlines.isStartOverdue(worker, ignoredMillis)) {
            actions.send(
                    new Order.StopWorker(
                            worker.allocation().nodeId(),
                            worker.job().id(),
                            worker.attempt().epoch(),
                            worker.rank(),
                            Cause.NODE,
                            0));
        } else {
            start(now, worker, musters.of(worker.attempt()), state, actions);
        }
    }

    private void start(
            long now, Worker worker, Muster muster, ClusterState state, Actions actions) {
        Allocation allocation = worker.allocation();
        remember(now, worker, actions);
        actions.send(
                new Order.StartWorker(
                        allocation.nodeId(),
                        worker.job().id(),
                        worker.attempt().number(),
                        worker.attempt().epoch(),
                        allocation,
                        channels.withChannel(
                                JobFeature.forNodes(
                                        withLostAfter(
                                                RefusedStarts.with(
                                                        withTimeLeft(now, worker),
                                                        muster.refusedStarts()),
                                                worker,
                                                state),
                                        state.featureLevel()),
                                worker,
                                state),
                        muster.seenBy(worker),
                        muster.recovery()));
    }

    /// Agents of every release read the job's own label. Pods have no lease.
    private static JobSpec withLostAfter(JobSpec spec, Worker worker, ClusterState state) {
        long millis = worker.attempt().inheritedLostAfterMillis();
        return millis != 0
                        && state.node(worker.allocation().nodeId()) instanceof Node node
                        && node.spec().leaseMillis() != 0
                ? LostAfter.with(
                        spec, millis == LostAfter.UNTIL_REPLACED ? LostAfter.MAX_MILLIS : millis)
                : spec;
    }

    /// A node counts the time limit from the worker's own start.
    private static JobSpec withTimeLeft(long now, Worker worker) {
        JobSpec spec = worker.job().spec();
        long limit = spec.time().limitMillis();
        return limit == 0 || !worker.late() || spec.realm() != Realm.REAL
                ? spec
                : spec.withTime(
                        spec.time()
                                .withLimitMillis(
                                        Math.max(1, limit - (now - worker.attempt().startedAt()))));
    }

    private void stopAll(long now, Attempt attempt, ClusterState state, Actions actions) {
        for (Worker worker : attempt.workers()) {
            if (worker.state() == WorkerState.STOPPING) {
                stop(now, worker, state, actions);
            }
        }
    }

    private void stop(long now, Worker worker, ClusterState state, Actions actions) {
        if (!gate.holds(now, worker, state, actions)) {
            stopNow(now, worker, actions);
        }
    }

    /// Sends the order to stop, and repeats it until it is answered.
    public void stopNow(long now, Worker worker, Actions actions) {
        remember(now, worker, actions);
        long graceMillis = worker.job().spec().stop().graceMillis();
        boolean delaysSuccessor =
                worker.left()
                        && (worker.kept() || !worker.attempt().roster().hasJoined(worker.rank()));
        actions.send(
                stopOrder(
                        worker,
                        delaysSuccessor
                                ? Math.min(graceMillis, REPLACED_GRACE_MILLIS)
                                : graceMillis));
    }

    private static Order.StopWorker stopOrder(Worker worker, long graceMillis) {
        Cause cause = StopCauses.of(worker);
        return new Order.StopWorker(
                worker.allocation().nodeId(),
                worker.job().id(),
                worker.attempt().epoch(),
                worker.rank(),
                cause,
                graceMillis);
    }

    private void remember(long now, Worker worker, Actions actions) {
        if (sent.isEmpty()) {
            actions.wakeAt(now + config.repeatOrderMillis());
        }
        long ignoredMillis =
                sent.get(worker) instanceof Sent last && last.unanswered()
                        ? last.ignoredMillis()
                        : 0;
        sent.putLast(worker, new Sent(worker, worker.state(), now, ignoredMillis));
    }
}
