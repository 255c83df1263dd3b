package io.stoker.control.replace;

import io.stoker.control.decide.ReplacementDecisions;
import io.stoker.control.decide.WorkerLoss;
import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.SchedulingLoop;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.command.Command;
import io.stoker.model.command.RecoveryCommand.ExpireReplacement;
import io.stoker.model.command.RecoveryCommand.ReportWorkerJoined;
import io.stoker.model.event.Event;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.event.ReplacementEvent.ReplacementCancelled;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.reason.MoveCause;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.RunningWorker;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans the open replacements ahead of the queue, and ends those that take too long. The timeouts
/// are soft state, so an outage of the controllers does not count against them.
public final class ReplacementLoop implements Loop, SchedulingLoop.Urgent {

    /// What a replacement waits for. Each phase has its own timeout.
    private enum Phase {
        OLD_WORKERS,
        GPUS,
        JOIN
    }

    /// @param stalled whether the gang depended on it when the phase began
    private record Timer(Phase phase, boolean stalled, long millis, long dueAt) {}

    private final WorkerMoves moves = new WorkerMoves();

    /// By job, for its open replacements.
    private final Map<Long, Map<Replacement, Timer>> open = new TreeMap<>();

    /// Jobs whose timers are out of date.
    private final Set<Long> changed = new TreeSet<>();

    private long timeoutAt = Long.MAX_VALUE;
    private long planAt = Long.MAX_VALUE;

    public WorkerMoves moves() {
        return moves;
    }

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        open.clear();
        moves.clear();
        for (Node node : state.nodes()) {
            for (Worker worker : node.holders()) {
                if (!worker.attempt().roster().open().isEmpty()) {
                    changed(now, worker.job().id(), actions);
                }
            }
            moveIfDrained(now, node, actions);
        }
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(ReplacementEvent.class, (at, e, _, actions) -> changed(at, e.jobId(), actions));
        Subscriptions.Handler<Event.JobEvent> ifReplacing =
                (at, e, state, actions) -> {
                    if (!isEmpty() && ReplacementDecisions.live(state, e.jobId()).isPresent()) {
                        changed(at, e.jobId(), actions);
                    }
                };
        on.event(Event.WorkerExited.class, ifReplacing);
        on.event(Event.JobStarted.class, ifReplacing);
        on.event(
                Event.NodeDrained.class,
                (at, e, state, actions) -> moveIfDrained(at, state.node(e.nodeId()), actions));
        on.event(
                Event.StragglerFound.class,
                (at, e, state, actions) ->
                        ReplacementDecisions.live(state, e.jobId())
                                .ifPresent(
                                        live -> moves.straggles(at, live.at(e.rank()), actions)));
        on.event(
                ReplacementCancelled.class,
                (at, e, state, _) ->
                        ReplacementDecisions.live(state, e.jobId())
                                .ifPresent(live ->
                                        moves.failed(at, live.at(e.replacement().member()))));
    }

    private void changed(long now, long jobId, Actions actions) {
        changed.add(jobId);
        actions.wakeAt(now);
    }

    private void moveIfDrained(long now, @Nullable Node node, Actions actions) {
        if (node != null && node.outOfService()) {
            node.holders()
                    .forEach(worker -> moves.request(now, worker, MoveCause.DRAINED, actions));
        }
    }

    /// A node has passed on a worker's report, which it repeats.
    public void joined(long now, RunningWorker worker, ClusterState state, Actions actions) {
        ReplacementDecisions.live(state, worker.jobId())
                .filter(live ->
                        live.epoch() == worker.epoch()
                                && ReplacementDecisions.awaitsJoinReport(live, worker.rank()))
                .ifPresent(_ ->
                        actions.propose(
                                new ReportWorkerJoined(
                                        now, worker.jobId(), worker.epoch(), worker.rank())));
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        if (!changed.isEmpty()) {
            for (long jobId : changed) {
                Map<Replacement, Timer> before = open.getOrDefault(jobId, Collections.emptyMap());
                open.remove(jobId);
                ReplacementDecisions.live(state, jobId)
                        .ifPresent(live -> setTimers(now, live, before, state));
            }
            changed.clear();
            planAt = now;
        }
        if (now >= timeoutAt) {
            timeoutAt = Long.MAX_VALUE;
            open.forEach((jobId, timers) ->
                    timers.replaceAll((one, timer) -> {
                        if (timer.dueAt() > now) {
                            timeoutAt = Math.min(timeoutAt, timer.dueAt());
                            return timer;
                        }
                        long epoch = ReplacementDecisions.live(state, jobId).orElseThrow().epoch();
                        actions.propose(
                                new ExpireReplacement(
                                        now,
                                        jobId,
                                        epoch,
                                        one.member(),
                                        one.successor(),
                                        reason(one, timer)));
                        return new Timer(
                                timer.phase(), timer.stalled(), timer.millis(), Long.MAX_VALUE);
                    }));
        }
        actions.wakeAt(timeoutAt);
    }

    private void setTimers(
            long now, Attempt attempt, Map<Replacement, Timer> before, ClusterState state) {
        var seen = new TreeSet<Integer>();
        for (Replacement one : attempt.roster().open()) {
            // Until a group is placed, one timer serves all of it.
            if (!one.isPlaced() && !seen.add(attempt.groupOf(one.member()))) {
                continue;
            }
            Phase phase =
                    one.isPlaced()
                            ? Phase.JOIN
                            : attempt.isStoppingInGroupOf(one.member())
                                    ? Phase.OLD_WORKERS
                                    : Phase.GPUS;
            boolean stalled = phase != Phase.JOIN && ReplacementDecisions.isStalled(attempt, one);
            Timer timer = before.get(one);
            if (timer == null || timer.phase() != phase || timer.stalled() != stalled) {
                long millis = timeoutMillis(now, attempt, phase, state);
                timer =
                        new Timer(
                                phase,
                                stalled,
                                millis,
                                Math.max(now, backoffEndAt(attempt, one)) + millis);
            }
            open.computeIfAbsent(attempt.job().id(), _ -> new LinkedHashMap<>()).put(one, timer);
            timeoutAt = Math.min(timeoutAt, timer.dueAt());
        }
    }

    private static long timeoutMillis(long now, Attempt attempt, Phase phase, ClusterState state) {
        WorkerRetries rules = attempt.workerRetries().orElseThrow();
        if (phase != Phase.GPUS) {
            return rules.joinMillis();
        }
        if (rules.replaceMillis() > 0) {
            return rules.replaceMillis();
        }
        // Waiting as long as a restart would lose costs at most twice the better of the two.
        long restart =
                state.policy().recovery().equals("auto")
                        ? WorkerLoss.restartLossMillis(attempt, now)
                        : 0;
        return Math.max(
                WorkerRetries.DEFAULT_REPLACE_MILLIS, Math.min(restart, rules.joinMillis()));
    }

    private static String reason(Replacement one, Timer timer) {
        long seconds = timer.millis() / 1_000;
        return switch (timer.phase()) {
            case OLD_WORKERS ->
                    "the old workers of rank %d were not known to have stopped after %d s"
                            .formatted(one.rank(), seconds);
            case GPUS ->
                    "found no GPUs to replace rank %d within %d s; add topology.spares or raise retries.replaceTimeout"
                            .formatted(one.rank(), seconds);
            case JOIN ->
                    "the replacement of rank %d did not join within %d s; check that the program follows $STOKER_GANG_FILE, or raise retries.joinTimeout"
                            .formatted(one.rank(), seconds);
        };
    }

    private static long backoffEndAt(Attempt attempt, Replacement one) {
        return one.failures() == 0
                ? 0
                : one.requestedAt() + attempt.job().spec().retries().backoffMillis(one.failures());
    }

    @Override
    public boolean isEmpty() {
        return open.isEmpty() && moves.isEmpty();
    }

    @Override
    public long dueAt() {
        return Math.min(planAt, moves.dueAt());
    }

    @Override
    public List<Command> plan(long now, ClusterState state) {
        planAt = Long.MAX_VALUE;
        moves.dueAt(Long.MAX_VALUE);
        if (isEmpty()) {
            return List.of();
        }
        var planner = new SuccessorPlanner(state, now);
        // A gang that waits loses all of its GPUs' time, so it goes before one that goes on.
        open.keySet().stream()
                .flatMap(jobId -> ReplacementDecisions.live(state, jobId).stream())
                .sorted(
                        Comparator.comparing((Attempt one) -> one.roster().isWaiting())
                                .thenComparingInt(one -> one.job().spec().priority())
                                .thenComparingInt(Attempt::size)
                                .reversed())
                .forEachOrdered(attempt -> plan(now, attempt, state, planner));
        moves.plan(now, state, planner);
        return planner.finish();
    }

    private void plan(long now, Attempt attempt, ClusterState state, SuccessorPlanner planner) {
        var seen = new TreeSet<Integer>();
        for (Replacement one : attempt.roster().open()) {
            if (one.isPlaced()
                    || !seen.add(attempt.groupOf(one.member()))
                    || !planner.mayFit(attempt, one.member())) {
                continue;
            }
            List<Integer> group = ReplacementDecisions.replaceable(attempt, one.member(), false);
            if (backoffEndAt(attempt, one) > now) {
                planAt = Math.min(planAt, backoffEndAt(attempt, one));
            } else if (!group.isEmpty()) {
                for (List<Integer> avoided : avoided(attempt, one, state)) {
                    if (planner.place(attempt, group, avoided, MoveCause.NONE, "")) {
                        break;
                    }
                }
            }
        }
    }

    /// {@return the nodes to leave out in each try} A node where the group failed comes after a
    /// risky one.
    private static List<List<Integer>> avoided(
            Attempt attempt, Replacement first, ClusterState state) {
        var nodes = new TreeSet<Integer>();
        for (Replacement one : attempt.openInGroupOf(first.member())) {
            if (one.exit().cause() != Cause.RESIZED
                    && (one.failures() > 0 || WorkerLoss.avoidsNode(attempt.job(), one.exit()))) {
                nodes.add(attempt.at(one.member()).allocation().nodeId());
            }
        }
        nodes.removeIf(node -> state.node(node) == null);
        List<Integer> failedOn = List.copyOf(nodes);
        SuccessorPlanner.takenLast(attempt, state).stream()
                .filter(node -> state.node(node) != null)
                .forEach(nodes::add);
        return Stream.of(List.copyOf(nodes), failedOn, List.<Integer>of()).distinct().toList();
    }
}
