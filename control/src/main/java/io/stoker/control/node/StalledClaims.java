package io.stoker.control.node;

import io.stoker.control.repair.OrderDeadlines;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeState;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.running.RunningJobs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Finds claims that wait for a silent node or an overdue stop. Without its claim, the job can
/// preempt others or start elsewhere.
public final class StalledClaims {
    /// A shorter silence does not justify stopping further jobs.
    private static final long SILENCE_MILLIS = 10_000;

    private StalledClaims() {}

    /// {@return a plan that starts the stalled claims, if there are any} The commit answers by
    /// dropping them.
    public static List<Command> plan(long now, ClusterState state) {
        if (state.scheduling().claims().isEmpty()) {
            return List.of();
        }
        List<GangPlacement> stalled =
                state.scheduling().claims().all().stream()
                        .map(Claims.Claim::placement)
                        .filter(gang -> reason(now, state, gang).isPresent())
                        .toList();
        return stalled.isEmpty()
                ? List.of()
                : List.of(
                        new Command.CommitPlan(
                                now, new Plan(stalled, List.of(), List.of(), List.of())));
    }

    /// {@return why to drop a claim; empty also for a place that its job has not claimed}
    public static Optional<String> reason(long now, ClusterState state, GangPlacement gang) {
        if (!(state.jobs().get(gang.jobId()) instanceof Job job)
                || !job.claimed()
                || !state.scheduling()
                        .claims()
                        .of(job.id())
                        .orElseThrow()
                        .workers()
                        .equals(gang.workers())) {
            return Optional.empty();
        }
        return reasonIfClaimed(now, state, gang);
    }

    /// {@return why a claim of this place would be dropped}
    public static Optional<String> reasonIfClaimed(
            long now, ClusterState state, GangPlacement gang) {
        if (!state.has(ClusterFeature.STUCK_WORKERS)
                || !(state.jobs().get(gang.jobId()) instanceof Job job)
                || job.spec().realm() != Realm.REAL) {
            return Optional.empty();
        }
        if (!job.attempts().isEmpty()
                && OrderDeadlines.isOverdue(now, state, job.attempts().getLast())) {
            return Optional.of("the stop of its last attempt is overdue");
        }
        Map<Integer, List<Allocation>> byNode =
                gang.workers().stream()
                        .collect(
                                Collectors.groupingBy(
                                        Allocation::nodeId, TreeMap::new, Collectors.toList()));
        return byNode.entrySet().stream()
                .flatMap(one ->
                        Optional.ofNullable(state.node(one.getKey()))
                                .flatMap(node -> onNode(now, state, node, one.getValue()))
                                .stream())
                .findFirst()
                .or(() -> atLimit(now, state, job, gang.workers().size()));
    }

    private static Optional<String> onNode(
            long now, ClusterState state, Node node, List<Allocation> wanted) {
        if (node.state() == NodeState.SUSPECT && now - node.stateSince() >= SILENCE_MILLIS) {
            return Optional.of("node %s is silent".formatted(node.spec().name()));
        }
        List<Worker> stuck = OrderDeadlines.overdueStops(now, state, node);
        if (stuck.isEmpty()) {
            return Optional.empty();
        }
        var sum = new NodeSum(node.spec());
        wanted.forEach(sum::add);
        stuck.forEach(worker -> sum.add(worker.allocation()));
        for (Worker worker : node.holders()) {
            if (worker.attempt().live() && !worker.left()) {
                sum.add(worker.allocation());
            }
        }
        return sum.fits()
                ? Optional.empty()
                : Optional.of(
                        "the stop of job %d on node %s is overdue"
                                .formatted(stuck.getFirst().job().id(), node.spec().name()));
    }

    /// A victim counts against its queue's limits until it is gone.
    private static Optional<String> atLimit(long now, ClusterState state, Job job, int places) {
        RunningJobs running = state.scheduling().running();
        if (!running.tenants().anyLimit()
                || state.rules()
                        .refuses(Run.claimedStart(job.pending(), now).withPlaces(places))
                        .isEmpty()) {
            return Optional.empty();
        }
        List<RunningGang> own =
                running.stopping().stream()
                        .filter(gang ->
                                running.tenants().tree().shareLimits(gang.job().spec(), job.spec()))
                        .toList();
        return own.isEmpty() || !own.stream().allMatch(gang -> gang.isOverdue(now))
                ? Optional.empty()
                : Optional.of("the stop of job %d is overdue".formatted(own.getFirst().jobId()));
    }
}
