package io.stoker.chaos;

import io.stoker.control.Effect;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.event.Event;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.worker.Order;

/// A job ends with its primary roles, only roles that restart alone get successors, and each worker
/// has what its role needs and knows its ports.
public final class RoleTruth {
    private RoleTruth() {}

    /// @param state includes all events of this event's journal entry
    public static void follow(Event event, ClusterState state) {
        if (!(event instanceof Event.JobEvent about)
                || !(state.jobs().get(about.jobId()) instanceof Job job)
                || job.spec().programs().isEmpty()) {
            return;
        }
        if (job.liveAttempt() instanceof Attempt live) {
            Violation.require(
                    !hasFinished(live),
                    "job-outlives-primary-roles: job %d, attempt %d",
                    job.id(),
                    job.attemptCount());
        }
        switch (event) {
            case Event.AttemptEnded e
                    when e.cause() == Cause.SUCCESS
                            && job.attemptOf(e.epoch()) instanceof Attempt ended ->
                    Violation.require(
                            hasFinished(ended),
                            "job-completes-before-its-roles: job %d, attempt %d",
                            job.id(),
                            job.attemptCount());
            case ReplacementEvent.ReplacementRequested e ->
                    Violation.require(
                            RolePrograms.of(job.spec(), e.replacement().rank()).group() > 0,
                            "role-restarts-alone-unasked: job %d rank %d",
                            job.id(),
                            e.replacement().rank());
            default -> {}
        }
    }

    private static boolean hasFinished(Attempt attempt) {
        return attempt.lastOfEachRank().stream()
                .filter(Worker::awaited)
                .allMatch(one -> one.exited() && !one.left());
    }

    public static void sent(Effect effect) {
        if (!(effect instanceof Effect.Send(Order.StartWorker start))
                || start.spec().programs().isEmpty()) {
            return;
        }
        JobSpec job = start.spec();
        int rank = start.gang().rankOf(start.allocation().rank());
        Violation.require(
                start.allocation().gpuCount() == job.workerOf(rank).gpus().count(),
                "role-gets-other-gpus: job %d rank %d",
                start.jobId(),
                rank);
        long own =
                start.gang().membership().addresses().stream()
                        .filter(one -> one.rank() == rank)
                        .count();
        Violation.require(
                own == RolePrograms.ports(job, RolePrograms.indexOf(job, rank)).size(),
                "role-lacks-its-ports: job %d rank %d",
                start.jobId(),
                rank);
    }
}
