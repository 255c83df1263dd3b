package io.stoker.control.idle;

import io.stoker.control.decide.CheckpointDecisions;
import io.stoker.control.decide.UseDecisions;
import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.SchedulingLoop;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.command.Command;
import io.stoker.model.command.UseCommand;
import io.stoker.model.event.Event;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.event.UseEvent;
import io.stoker.model.feature.IdleRule;
import io.stoker.model.measure.IdleAction;
import io.stoker.model.node.NodeState;
import io.stoker.model.worker.Order;
import io.stoker.scheduler.job.RunningGang;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Judges whole jobs by their nodes' reports. A worker without a current report is never idle.
public final class IdleLoop implements Loop, SchedulingLoop.Urgent {
    /// The reports of a gang's nodes, and the changes of a busy queue, are taken together.
    private static final long BATCH_MILLIS = 1_000;

    private static final long SAVE_MILLIS = 60_000;
    private static final long TIMEOUT_GRACE_MILLIS = 5_000;
    private static final long NEVER = Long.MAX_VALUE;

    private record Report(long at, List<IdleWorker> workers) {}

    private final Map<Integer, Report> reports = new TreeMap<>();
    private final TreeMap<Long, TreeSet<Long>> due = new TreeMap<>();

    /// When each job in [#due] is judged next.
    private final Map<Long, Long> dueOf = new TreeMap<>();

    /// Jobs whose notice has passed, the earliest first.
    private final Set<Long> stoppable = new LinkedHashSet<>();

    private long searchAt = NEVER;

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        reports.clear();
        due.clear();
        dueOf.clear();
        stoppable.clear();
        searchAt = NEVER;
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                Event.JobEvent.class,
                (at, e, state, actions) -> {
                    if (!reports.isEmpty() && changesVerdict(e)) {
                        changed(at, e.jobId(), state, actions);
                    }
                });
        on.event(
                Event.NodeCleared.class,
                (at, e, state, actions) -> judgeHolders(at, e.nodeId(), state, actions));
        on.event(
                Event.QueueChanged.class,
                (at, _, state, actions) ->
                        reports.keySet().forEach(node -> judgeHolders(at, node, state, actions)));
        on.event(Event.NodeRemoved.class, (_, e, _, _) -> reports.remove(e.nodeId()));
    }

    private static boolean changesVerdict(Event.JobEvent event) {
        return event instanceof UseEvent
                || event instanceof Event.JobStarted
                || event instanceof Event.WorkerExited
                || event instanceof Event.QueueOfJobChanged
                || event instanceof ReplacementEvent;
    }

    public void reported(
            long now, int nodeId, List<IdleWorker> workers, ClusterState state, Actions actions) {
        reports.put(nodeId, new Report(now, workers));
        judgeHolders(now, nodeId, state, actions);
    }

    private void judgeHolders(long now, int nodeId, ClusterState state, Actions actions) {
        if (reports.containsKey(nodeId) && state.node(nodeId) instanceof Node node) {
            node.holders().forEach(worker -> changed(now, worker.job().id(), state, actions));
        }
    }

    private void changed(long now, long jobId, ClusterState state, Actions actions) {
        if (state.jobs().get(jobId) instanceof Job job
                && (!job.spec().labels().isEmpty()
                        || IdleRule.of(job.spec(), state.queues()::get).isPresent())) {
            judgeAt(now + BATCH_MILLIS, jobId, actions);
        }
    }

    private void judgeAt(long at, long jobId, Actions actions) {
        long before = dueOf.getOrDefault(jobId, NEVER);
        if (at < before) {
            due.computeIfPresent(
                    before, (_, jobs) -> jobs.remove(jobId) && jobs.isEmpty() ? null : jobs);
            due.computeIfAbsent(at, _ -> new TreeSet<>()).add(jobId);
            dueOf.put(jobId, at);
            actions.wakeAt(at);
        }
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        while (!due.isEmpty() && due.firstKey() <= now) {
            for (long jobId : due.pollFirstEntry().getValue()) {
                dueOf.remove(jobId);
                if (state.jobs().get(jobId) instanceof Job job
                        && job.liveAttempt() instanceof Attempt live
                        && live.startedAt() != 0) {
                    judgeTimeout(live, state, actions);
                    judgeGpus(now, live, state, actions);
                }
            }
        }
        if (!due.isEmpty()) {
            actions.wakeAt(due.firstKey());
        }
    }

    private static Stream<Worker> members(Attempt live) {
        return live.workers().stream().filter(one -> !one.spare() && !one.left() && !one.exited());
    }

    private Optional<IdleWorker> reportOf(Worker worker, ClusterState state) {
        int nodeId = worker.allocation().nodeId();
        return reports.get(nodeId) instanceof Report report
                        && state.node(nodeId) instanceof Node node
                        && node.state() == NodeState.UP
                ? report.workers().stream()
                        .filter(one -> one.worker().equals(worker.key()))
                        .findAny()
                : Optional.empty();
    }

    /// The agent of a single worker ends it without the leader.
    private void judgeTimeout(Attempt live, ClusterState state, Actions actions) {
        if (members(live)
                .allMatch(one -> reportOf(one, state).filter(IdleWorker::timedOut).isPresent())) {
            members(live)
                    .forEach(one ->
                            actions.send(
                                    new Order.StopWorker(
                                            one.allocation().nodeId(),
                                            live.job().id(),
                                            live.epoch(),
                                            one.rank(),
                                            Cause.TIMEOUT,
                                            TIMEOUT_GRACE_MILLIS)));
        }
    }

    /// {@return since when all GPUs of the gang have been idle}
    private long idleSince(Attempt live, ClusterState state) {
        if (!live.roster().open().isEmpty()) {
            return NEVER;
        }
        return members(live)
                .filter(one -> one.allocation().gpuMask() != 0)
                .mapToLong(one -> Math.max(live.startedAt(), idleSince(one, state)))
                .max()
                .orElse(NEVER);
    }

    private long idleSince(Worker worker, ClusterState state) {
        long millis = reportOf(worker, state).map(IdleWorker::gpuMillis).orElse(0L);
        return millis > 0 && reports.get(worker.allocation().nodeId()) instanceof Report report
                ? report.at() - millis
                : NEVER;
    }

    private void judgeGpus(long now, Attempt live, ClusterState state, Actions actions) {
        Job job = live.job();
        IdleRule rule = IdleRule.of(job.spec(), state.queues()::get).orElse(null);
        long since = idleSince(live, state);
        long warnedAt = IdleRule.warnedAt(job.spec());
        if (warnedAt != 0
                && (rule == null
                        || !rule.hasWarned(job.spec())
                        || since > warnedAt
                        || now - since < rule.millis() - BATCH_MILLIS)) {
            // A new leader keeps the warning until it has heard all nodes.
            if (warnedAt <= live.placedAt()
                    || members(live)
                            .allMatch(one -> reports.containsKey(one.allocation().nodeId()))) {
                actions.propose(new UseCommand.MarkIdle(now, job.id(), live.epoch(), false));
            }
        } else if (rule != null && since != NEVER) {
            long nextAt = warnedAt == 0 ? since + rule.millis() : warnedAt + rule.noticeMillis();
            if (now < nextAt) {
                judgeAt(nextAt, job.id(), actions);
            } else if (warnedAt == 0) {
                warn(now, live, rule, state, actions);
            } else if (rule.action() != IdleAction.WARN && stoppable.add(job.id())) {
                searchAt = Math.min(searchAt, now);
            }
        }
    }

    private static void warn(
            long now, Attempt live, IdleRule rule, ClusterState state, Actions actions) {
        actions.propose(new UseCommand.MarkIdle(now, live.job().id(), live.epoch(), true));
        if (rule.action() != IdleAction.WARN && live.job().savesOnRequest()) {
            actions.propose(
                    new Command.AskCheckpoint(
                            now,
                            live.job().id(),
                            CheckpointDecisions.precaution(state),
                            now + Math.max(SAVE_MILLIS, rule.noticeMillis()),
                            "stoker"));
        }
    }

    @Override
    public boolean isEmpty() {
        return stoppable.isEmpty();
    }

    @Override
    public long dueAt() {
        return searchAt;
    }

    /// A search follows each change a moment later, when free room has been given away.
    @Override
    public List<Command> plan(long now, ClusterState state) {
        if (now < searchAt) {
            if (!stoppable.isEmpty()) {
                searchAt = Math.min(searchAt, now + BATCH_MILLIS);
            }
            return List.of();
        }
        searchAt = NEVER;
        var gangs = new ArrayList<RunningGang>();
        for (long jobId : List.copyOf(stoppable)) {
            if (state.jobs().get(jobId) instanceof Job job
                    && job.liveAttempt() instanceof Attempt live
                    && UseDecisions.idleStop(state, job, now)
                            .filter(rule -> now - idleSince(live, state) >= rule.millis())
                            .isPresent()) {
                state.scheduling().running().find(live.epoch()).ifPresent(gangs::add);
            } else {
                stoppable.remove(jobId);
            }
        }
        return gangs.isEmpty() || state.pendingCount() == 0
                ? List.of()
                : new IdleReclaim(state, now)
                        .plan(gangs).stream()
                                .<Command>map(plan -> new Command.CommitPlan(now, plan))
                                .toList();
    }
}
