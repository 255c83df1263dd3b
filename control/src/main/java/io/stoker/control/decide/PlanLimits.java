package io.stoker.control.decide;

import io.stoker.control.state.ClusterState;
import io.stoker.model.command.Rejection;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Plan;
import io.stoker.model.plan.Resize;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.rule.KeptForDeadline;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import io.stoker.scheduler.running.RunningJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Asks the rules which jobs of a plan may not start at all. It asks before any part is applied, so
/// that quotas and budgets are read once.
final class PlanLimits {
    private PlanLimits() {}

    /// {@return the refused starts, claims and growths, by job}
    static Map<Long, Rejection> refusals(ClusterState state, Plan plan) {
        var refused = new TreeMap<Long, Rejection>();
        if (!state.has(ClusterFeature.SCHEDULING_RULES)) {
            return refused;
        }
        RunningJobs running = state.scheduling().running();
        Rules rules = state.rules().counting(state.scheduling().claims());
        var later = new ArrayList<Run>();
        // A plan does not say how these were ordered among its starts, and borrowing depends on
        // order. So each is judged alone.
        judgeGrowths(state, plan, rules, later, refused);
        for (ClaimDecisions.Group group :
                plan.onlyStarts() ? List.<ClaimDecisions.Group>of() : ClaimDecisions.groups(plan)) {
            List<RunningGang> victims =
                    group.evictions().stream()
                            .flatMap(one -> running.find(one.epoch()).stream())
                            .toList();
            group.claims().stream()
                    .filter(claim -> claim.jobId() == group.jobId())
                    .findFirst()
                    .ifPresent(claim ->
                            start(state, claim)
                                    .ifPresent(run ->
                                            rules.refusesWithout(victims, run, claim.workers())
                                                    .filter(why ->
                                                            !isKeptNow(
                                                                    state, plan, run, claim, why))
                                                    .ifPresentOrElse(
                                                            why ->
                                                                    refuse(
                                                                            group.jobId(),
                                                                            why,
                                                                            refused),
                                                            () -> later.add(run))));
        }
        for (GangPlacement gang : plan.placements()) {
            start(state, gang)
                    .ifPresent(run ->
                            rules.refuses(run, gang.workers())
                                    .filter(why -> !isKeptNow(state, plan, run, gang, why))
                                    .ifPresentOrElse(
                                            why -> refuse(gang.jobId(), why, refused),
                                            () -> rules.count(run, gang.workers())));
        }
        if (!later.isEmpty() && state.has(ClusterFeature.LIMITS_AFTER_EVICTIONS)) {
            plan.evictions()
                    .forEach(one ->
                            running.find(one.epoch()).ifPresent(gang -> rules.release(gang, 1)));
            refuseSums(rules, later, refused);
        }
        return refused;
    }

    private static void judgeGrowths(
            ClusterState state,
            Plan plan,
            Rules rules,
            List<Run> later,
            Map<Long, Rejection> refused) {
        for (Resize resize : plan.resizes()) {
            state.scheduling()
                    .running()
                    .find(resize.epoch())
                    .filter(_ -> !resize.joining().isEmpty())
                    .map(gang -> Run.growth(gang, resize.joining().size(), state.lastAt()))
                    .ifPresent(run ->
                            rules.refuses(run)
                                    .ifPresentOrElse(
                                            why -> refuse(resize.jobId(), why, refused),
                                            () -> later.add(run)));
        }
    }

    /// {@return whether an owner is refused for a promised job that this very plan starts or claims
    /// for} After that job, no quota binds a start on own nodes.
    private static boolean isKeptNow(
            ClusterState state, Plan plan, Run run, GangPlacement gang, PendingReason why) {
        String queue = run.spec().queue();
        return why instanceof KeptForDeadline
                && state.scheduling().owners().holdsAll(queue, gang.workers())
                && Stream.concat(plan.placements().stream(), plan.claims().stream())
                        .filter(other -> other.jobId() != gang.jobId())
                        .flatMap(other -> state.scheduling().promised().of(other.jobId()).stream())
                        .anyMatch(slot -> slot.spec().queue().equals(queue));
    }

    /// A limit may have been lowered since the plan was made. These limits do not depend on order.
    private static void refuseSums(Rules rules, List<Run> runs, Map<Long, Rejection> refused) {
        for (Run run : runs) {
            rules.refusals(run).stream()
                    .filter(why ->
                            why instanceof PendingReason.ArrayLimit
                                    || why instanceof PendingReason.QueueLimit
                                    || why instanceof PendingReason.UserLimit
                                    || why instanceof LimitReached.Amount)
                    .findFirst()
                    .ifPresentOrElse(
                            why -> refuse(run.jobId(), why, refused), () -> rules.count(run));
        }
    }

    /// A job with a claim is not in its queue: it was judged when the claim was made.
    private static Optional<Run> start(ClusterState state, GangPlacement gang) {
        return state.pending()
                .job(gang.jobId())
                .map(job -> Run.start(job, state.lastAt()).withPlaces(gang.workers().size()));
    }

    private static void refuse(long jobId, PendingReason why, Map<Long, Rejection> refused) {
        refused.put(jobId, new Rejection.PlacementStale(jobId, why.message()));
    }

    /// Older levels asked only for an array's throttle, gang by gang.
    static Optional<String> throttled(ClusterState state, Rules rules, Run run) {
        return state.has(ClusterFeature.SCHEDULING_RULES)
                ? Optional.empty()
                : rules.refusals(run).stream()
                        .filter(PendingReason.ArrayLimit.class::isInstance)
                        .findFirst()
                        .map(PendingReason::message);
    }
}
