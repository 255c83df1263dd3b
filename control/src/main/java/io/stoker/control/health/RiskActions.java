package io.stoker.control.health;

import io.stoker.control.decide.CheckpointDecisions;
import io.stoker.control.decide.StateMachine;
import io.stoker.control.loop.Actions;
import io.stoker.control.loop.PlanningFailure;
import io.stoker.control.replace.WorkerMoves;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Forks;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.CheckpointRules;
import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.checkpoint.CheckpointInterval;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.command.Command;
import io.stoker.model.feature.NoRequeue;
import io.stoker.model.feature.PodJob;
import io.stoker.model.node.NodeState;
import io.stoker.model.reason.MoveCause;
import io.stoker.scheduler.Planner;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.LostWork;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.placement.Placer;
import io.stoker.scheduler.queue.Shape;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the leader does about risk under `health=act`: it names the nodes that large gangs avoid,
/// asks jobs on them to save earlier, and moves a gang where that is expected to pay. It never
/// drains a node.
final class RiskActions {
    /// Who is named in the events of checkpoints and moves.
    static final String BY = "failure risk";

    /// At most one node in so many is avoided, so that widespread evidence steers nothing.
    private static final int AVOIDED_ONE_IN = 20;

    /// Bounds what a placement spends on hiding them.
    static final int MAX_AVOIDED = 1_024;

    private static final long ANSWER_MILLIS = 60_000;
    private static final long MOVE_COOLDOWN_MILLIS = RiskModel.DAY_MILLIS;

    /// [#wouldStartAgain] copies the state, so a gang that would not is asked less often.
    private static final long RECHECK_MILLIS = 600_000;

    private final Map<Long, Long> askedAt = new TreeMap<>();
    private final Map<Long, Long> staysUntil = new TreeMap<>();

    private final WorkerMoves moves;

    RiskActions(WorkerMoves moves) {
        this.moves = moves;
    }

    /// What a running job has on avoided nodes.
    private static final class Exposure {
        final Job job;
        final Attempt attempt;
        final Set<Integer> nodes = new TreeSet<>();
        int workers;

        /// Failures expected within the horizon, above the background.
        double excess;

        Exposure(Job job, Attempt attempt) {
            this.job = job;
            this.attempt = attempt;
        }
    }

    /// {@return the riskiest nodes that are up and have at least twice the background risk}
    static List<Integer> avoided(Collection<NodeRisk> risks, ClusterState state) {
        return risks.stream()
                .filter(one -> one.risk() >= 2 * RiskModel.BACKGROUND_RISK)
                .filter(one ->
                        state.node(one.history().nodeId()) instanceof Node node
                                && node.state() == NodeState.UP)
                .sorted(Comparator.comparingDouble(one -> -one.risk()))
                .limit(Math.clamp(state.nodesByName().size() / AVOIDED_ONE_IN, 1, MAX_AVOIDED))
                .map(one -> one.history().nodeId())
                .toList();
    }

    /// Looks at the jobs on avoided nodes that are at risk; moves one of them at most.
    void protect(long now, Map<Integer, NodeRisk> risks, ClusterState state, Actions actions) {

        Map<Long, Exposure> exposed = exposed(now, risks, state, actions);
        askedAt.keySet().retainAll(exposed.keySet());
        staysUntil.values().removeIf(at -> now >= at);
        boolean mayMove = state.pendingCount() == 0 && state.scheduling().claims().isEmpty();
        for (Exposure one : exposed.values()) {
            long interval = interval(one);
            if (mayMove
                    && movable(now, one, state)
                    && gainMillis(now, one, interval, state) > 0
                    && hasRoom(one, state)) {
                mayMove = false;
                move(now, one, state, actions);
            } else if (one.job.savesOnRequest()
                    && !savesUnreported(one.job.spec(), interval)
                    && now - Math.max(savedAt(one), askedAt.getOrDefault(one.job.id(), 0L))
                            >= interval) {
                askedAt.put(one.job.id(), now);
                long untilAt = now + Math.max(ANSWER_MILLIS, one.job.spec().stop().graceMillis());
                actions.propose(
                        new Command.AskCheckpoint(
                                now,
                                one.job.id(),
                                CheckpointDecisions.precaution(state),
                                untilAt,
                                BY));
            }
        }
    }

    private void move(long now, Exposure one, ClusterState state, Actions actions) {
        var requeue = new Command.RequeueJob(now, one.job.id(), BY, reason(one, state));
        boolean starts;
        try {
            starts = wouldStartAgain(requeue, one.attempt, state);
        } catch (RuntimeException bug) {
            throw new PlanningFailure(bug);
        }
        staysUntil.put(one.job.id(), now + (starts ? MOVE_COOLDOWN_MILLIS : RECHECK_MILLIS));
        if (starts) {
            actions.propose(requeue);
        }
    }

    /// A running gang outlasts a pause of its queue, a lowered limit, a drain and a maintenance
    /// window that was announced later. A requeued one has to wait for them.
    private static boolean wouldStartAgain(
            Command.RequeueJob requeue, Attempt attempt, ClusterState state) {
        ClusterState fork = Forks.forPlanning(state);
        var machine = new StateMachine(fork);
        machine.apply(fork.appliedIndex() + 1, requeue);
        long goneAt = requeue.at() + StopRules.stopMillis(attempt.job().spec());
        var exit = new WorkerExit(0, Cause.REQUEUED, "");
        for (Worker worker : attempt.workers()) {
            machine.apply(
                    fork.appliedIndex() + 1,
                    new Command.ReportWorkerExited(
                            goneAt, requeue.jobId(), attempt.epoch(), worker.rank(), exit));
        }
        return Planner.plan(
                        fork.scheduling(),
                        fork.policy(),
                        fork::queuePaused,
                        goneAt,
                        Integer.MAX_VALUE)
                .plan()
                .placements()
                .stream()
                .anyMatch(gang -> gang.jobId() == requeue.jobId());
    }

    /// {@return the jobs at risk} A worker that can move alone is asked to, and its job is left
    /// out.
    private Map<Long, Exposure> exposed(
            long now, Map<Integer, NodeRisk> risks, ClusterState state, Actions actions) {

        Map<Long, Exposure> exposed = new TreeMap<>();
        for (int nodeId : state.free().risky()) {
            NodeRisk risk = risks.get(nodeId);
            Node node = state.node(nodeId);
            if (risk == null || node == null || !risk.atRisk()) {
                continue;
            }
            for (Worker worker : node.holders()) {
                if (worker.attempt().live()
                        && worker.attempt().startedAt() != 0
                        && !worker.spare()
                        && !worker.exited()
                        && !worker.left()
                        && !moves.request(now, worker, MoveCause.AT_RISK, actions)) {
                    Exposure one =
                            exposed.computeIfAbsent(
                                    worker.job().id(),
                                    _ -> new Exposure(worker.job(), worker.attempt()));
                    one.workers++;
                    if (one.nodes.add(nodeId)) {
                        one.excess +=
                                StrictMath.log1p(-RiskModel.BACKGROUND_RISK)
                                        - StrictMath.log1p(-risk.risk());
                    }
                }
            }
        }
        return exposed;
    }

    /// {@return the best time between checkpoints at the job's present failure rate}
    private static long interval(Exposure one) {
        double failures = one.excess + RiskModel.BACKGROUND_RISK * one.attempt.size();
        return CheckpointInterval.advise(
                one.job.checkpoints().saveMillis(),
                Math.max(1, Math.round(RiskModel.HORIZON_MILLIS / failures)));
    }

    /// {@return whether a simulated job, which reports no periodic checkpoints, saves often enough}
    private static boolean savesUnreported(JobSpec spec, long interval) {
        long every = spec.checkpoint().everyMillis();
        return spec.realm() != Realm.REAL && every > 0 && every <= interval;
    }

    private static long savedAt(Exposure one) {
        return Math.max(
                one.attempt.startedAt(),
                one.job.checkpoints().newest().map(Checkpoints.Saved::at).orElse(0L));
    }

    /// Only a gang that may stand anywhere, and avoids risky nodes, is sure to end up elsewhere.
    private boolean movable(long now, Exposure one, ClusterState state) {
        JobSpec spec = one.job.spec();
        return spec.workers() >= Placer.LARGE_GANG
                && spec.checkpoint().resumes()
                && state.scheduling().running().tenants().isPreemptible(spec)
                && !NoRequeue.of(spec)
                && now - one.attempt.startedAt() >= spec.preemption().minRunMillis()
                && !PodJob.isProtected(spec)
                && Shape.Key.of(spec, List.of(), false).wantsGpusAlone()
                && !staysUntil.containsKey(one.job.id());
    }

    /// {@return the time that a failure is expected to cost the gang, less what a move costs now}
    private static double gainMillis(long now, Exposure one, long interval, ClusterState state) {
        RunningGang gang = state.scheduling().running().find(one.attempt.epoch()).orElse(null);
        if (gang == null) {
            return 0;
        }
        CheckpointRules rules = one.job.spec().checkpoint();
        long period = rules.everyMillis() > 0 ? rules.everyMillis() : 2 * (now - savedAt(one));
        period = one.job.savesOnRequest() ? Math.min(period, interval) : period;
        long startup = gang.startedAt() - gang.placedAt();
        double ahead = Math.clamp(gang.expectedEndAt() - now, 0, RiskModel.HORIZON_MILLIS);
        double chance = RiskModel.chance(one.excess * ahead / RiskModel.HORIZON_MILLIS);
        double failure = startup + rules.restartMillis() + period / 2.0;
        double move = startup + LostWork.millis(gang, now) + one.job.checkpoints().saveMillis();
        return chance * failure - move;
    }

    /// {@return whether the workers on risky nodes fit on free GPUs of other nodes}
    private static boolean hasRoom(Exposure one, ClusterState state) {
        JobSpec spec = one.job.spec();
        FreeIndex free = state.free();
        Shape.Key displaced = Shape.Key.of(spec, free.risky(), false).alone(one.workers);
        List<Allocation> places =
                Placer.of(state.scheduling(), state.policy())
                        .look(
                                one.job.id(),
                                displaced,
                                free.target(spec.realm(), spec.worker().gpus()));
        return !places.isEmpty()
                && places.stream().noneMatch(place -> free.risky().contains(place.nodeId()));
    }

    private static String reason(Exposure one, ClusterState state) {
        String name =
                state.nodeImage(one.nodes.iterator().next())
                        .map(node -> node.spec().name())
                        .orElse("");
        return "%s%s may fail: %d %% within 48 hours"
                .formatted(
                        name,
                        one.nodes.size() > 1 ? " or another of its nodes" : "",
                        Math.round(100 * RiskModel.chance(one.excess)));
    }
}
