package io.stoker.control.advice;

import io.stoker.control.decide.ArrayDecisions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.DependencyRules;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.feature.PodJob;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueuePath;
import io.stoker.scheduler.cost.LimitReached;
import io.stoker.scheduler.explain.Obstacles;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Who stands in a job's way, by what it waits for: holders of GPUs that it could use, those who
/// fill its limit, the jobs it depends on, or the one that goes first.
final class Blockers {

    private static final int MOST = 5;

    private final ClusterState fork;
    private final long now;

    Blockers(ClusterState fork, long now) {
        this.fork = fork;
        this.now = now;
    }

    List<Advice.Blocker> of(PendingJob job, PendingReason reason, Obstacles obstacles) {
        return switch (reason) {
            case PendingReason.Dependency no -> jobs(numbers(no.rules()));
            case PendingReason.Priority no -> jobs(List.of(no.aheadJobId()));
            case PendingReason.QueueLimit no -> running(gang -> inQueue(gang, no.queue()));
            case PendingReason.QueueQuota no -> running(gang -> inQueue(gang, no.queue()));
            case PendingReason.BudgetExhausted no -> running(gang -> inQueue(gang, no.queue()));
            case LimitReached.Budget no -> running(gang -> inQueue(gang, no.queue()));
            case LimitReached.UserBudget no ->
                    running(gang ->
                            inQueue(gang, no.queue())
                                    && gang.job().spec().user().equals(no.user()));
            case LimitReached.Amount no -> running(gang -> inQueue(gang, no.queue()));
            case PendingReason.UserLimit no ->
                    running(gang ->
                            inQueue(gang, no.queue())
                                    && gang.job().spec().user().equals(no.user()));
            case PendingReason.ArrayLimit no ->
                    running(gang ->
                            gang.job()
                                    .spec()
                                    .task()
                                    .filter(task -> task.arrayId() == no.arrayId())
                                    .isPresent());
            case PendingReason.PreemptionInProgress _ ->
                    running(gang -> !gang.live() && standsOnClaim(gang, job.jobId()));
            case PendingReason.Held _,
                    PendingReason.DependencyNeverSatisfied _,
                    PodJob.Waiting _,
                    PendingReason.Paused _,
                    PendingReason.QueuePaused _,
                    PendingReason.StillStopping _,
                    PendingReason.NotEvaluated _,
                    PendingReason.NoNodes _,
                    PendingReason.NoCapacityOfType _,
                    PendingReason.IsolationUnavailable _,
                    PendingReason.MaintenanceWindow _,
                    PendingReason.ReservedForOthers _,
                    PendingReason.ReservationNotOpen _,
                    PendingReason.ReservationGone _ ->
                    List.of();
            default -> running(obstacles.inTheWayOf(job));
        };
    }

    private boolean standsOnClaim(RunningGang gang, long jobId) {
        return fork.scheduling()
                .claims()
                .of(jobId)
                .filter(claim ->
                        claim.workers().stream()
                                .anyMatch(kept ->
                                        gang.held().stream()
                                                .anyMatch(held -> held.nodeId() == kept.nodeId())))
                .isPresent();
    }

    private static List<Long> numbers(DependencyRules rules) {
        return rules.conditions().stream()
                .map(DependencyRules.Condition::jobId)
                .filter(id -> id != 0)
                .distinct()
                .toList();
    }

    /// {@return whether the gang's job is in a queue or in one below it}
    private static boolean inQueue(RunningGang gang, String queue) {
        return JobQueues.of(gang.job().spec()).stream()
                .anyMatch(own -> QueuePath.isWithin(own, queue));
    }

    private List<Advice.Blocker> running(Predicate<RunningGang> stands) {
        List<Advice.Blocker> found = new ArrayList<>();
        for (RunningGang gang : fork.scheduling().running().byExpectedEnd()) {
            if (stands.test(gang)) {
                found.add(blocker(gang));
                if (found.size() == MOST) {
                    break;
                }
            }
        }
        return found;
    }

    private Advice.Blocker blocker(RunningGang gang) {
        long end = gang.expectedEndAt();
        return new Advice.Blocker(
                gang.jobId(),
                gang.job().spec().user(),
                gang.held().stream().mapToLong(Allocation::gpuMilli).sum(),
                end == RunningGang.UNKNOWN_END ? 0 : Math.max(end, now));
    }

    private List<Advice.Blocker> jobs(List<Long> numbers) {
        List<Advice.Blocker> found = new ArrayList<>();
        for (long number : numbers) {
            Job job = ArrayDecisions.find(fork, number);
            if (job != null && !job.state().terminal() && found.size() < MOST) {
                found.add(
                        fork.scheduling()
                                .running()
                                .ofJob(number)
                                .map(this::blocker)
                                .orElseGet(
                                        () -> new Advice.Blocker(number, job.spec().user(), 0, 0)));
            }
        }
        return found;
    }
}
