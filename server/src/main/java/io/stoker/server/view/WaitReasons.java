package io.stoker.server.view;

import io.stoker.model.DependencyRules;
import io.stoker.model.InputRules;
import io.stoker.model.JobState;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.feature.PodJob;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.pool.Pool;
import io.stoker.model.queue.QueuePath;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.result.InputWaits;
import io.stoker.model.workflow.RollingOut;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.cost.BetterHours;
import java.util.Map;
import java.util.Optional;

/// Finds why a job waits, from the views.
public record WaitReasons(Views views, MovingJobs moving, Map<String, QueueSpec> queues) {

    PendingReason reason(JobImage job) {
        if (job.tasks().isPresent() && !job.state().terminal()) {
            // An array waits for what its first waiting task waits for.
            return WaitingTask.firstOf(job)
                    .map(this::reason)
                    .orElseGet(PendingReason.NotEvaluated::new);
        }
        if (job.state() != JobState.PENDING) {
            return new PendingReason.NotEvaluated();
        }
        if (!job.heldBy().isEmpty()) {
            return new PendingReason.Held(job.heldBy());
        }
        if (PodJob.waits(job.spec())) {
            return PodJob.waitReason(job.spec()).orElseThrow();
        }
        if (InputRules.of(job.spec()).awaited() != 0) {
            return InputWaits.waitReason(job.spec()).orElseThrow();
        }
        if (job.pausedUntil() != 0) {
            boolean backoff = job.cause().isPresent();
            return backoff
                    ? new PendingReason.Paused(true, job.pausedUntil())
                    : BetterHours.orBeginTime(job.spec().time(), job.pausedUntil());
        }
        DependencyRules dependencies = job.spec().dependencies();
        if (!dependencies.isNone()) {
            return dependencies.neverSatisfied(condition -> awaited(job, condition))
                    ? new PendingReason.DependencyNeverSatisfied(dependencies)
                    : new PendingReason.Dependency(dependencies);
        }
        return RollingOut.of(job.spec()).orElseGet(() -> reasonOfEligible(job));
    }

    /// {@return why a job waits that nothing of its own holds back}
    private PendingReason reasonOfEligible(JobImage job) {
        if (!job.claim().isEmpty()) {
            int nodes = (int) job.claim().stream().mapToInt(Allocation::nodeId).distinct().count();
            return moving.reason(job, views::job)
                    .orElseGet(() ->
                            new PendingReason.PreemptionInProgress(job.claim().size(), nodes));
        }
        int stopping = stopping(job);
        if (stopping > 0) {
            return new PendingReason.StillStopping(stopping);
        }
        for (Pool pool : views.pools()) {
            Optional<PendingReason> resuming = pool.reasonFor(job.id());
            if (resuming.isPresent()) {
                return resuming.get();
            }
        }
        return ofShape(job, queues, views.lastCycle(), views.featureLevel());
    }

    /// {@return whether nothing in the job's image comes before [#ofShape]} A pool or a cycle may
    /// still name the job itself.
    public static boolean goesByShape(JobImage job) {
        return job.state() == JobState.PENDING
                && job.tasks().isEmpty()
                && job.spec().task().isEmpty()
                && !job.blocked()
                && job.claim().isEmpty()
                && stopping(job) == 0;
    }

    public static PendingReason ofShape(
            JobImage job,
            Map<String, QueueSpec> queues,
            Optional<CycleReport> lastCycle,
            int featureLevel) {
        for (String name : QueuePath.binding(job.spec().queue(), featureLevel)) {
            if (queues.get(name) instanceof QueueSpec queue && queue.paused()) {
                return new PendingReason.QueuePaused(name);
            }
        }
        return lastCycle
                .flatMap(cycle -> cycle.reasonFor(job.id(), job.spec(), job.avoidNodes()))
                .orElseGet(PendingReason.NotEvaluated::new);
    }

    private static int stopping(JobImage job) {
        int holding = 0;
        for (AttemptImage attempt : job.attempts()) {
            holding += (int) attempt.workers().stream().filter(WorkerImage::holding).count();
        }
        return holding;
    }

    /// {@return where a job stands that another waits for; by index, where tasks of the same index
    /// stand}
    private Optional<JobState> awaited(JobImage job, DependencyRules.Condition condition) {
        Optional<JobImage> other = views.job(condition.jobId());
        return condition.kind() == DependencyRules.Kind.AFTERCORR
                ? other.map(array -> WaitingTask.stateOfSameIndex(array, job))
                : other.map(JobImage::state);
    }
}
