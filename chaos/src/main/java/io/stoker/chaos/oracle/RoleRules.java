package io.stoker.chaos.oracle;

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
import java.util.Optional;

/// A job ends with its primary roles, only roles that restart alone get successors, and each worker
/// has what its role needs and knows its ports. Each method returns the rule that is broken.
public final class RoleRules {
    private RoleRules() {}

    /// @param state includes all events of this event's journal entry
    public static Optional<String> brokenBy(Event event, ClusterState state) {
        if (!(event instanceof Event.JobEvent about)
                || !(state.jobs().get(about.jobId()) instanceof Job job)
                || job.spec().programs().isEmpty()) {
            return Optional.empty();
        }
        if (job.liveAttempt() instanceof Attempt live && hasFinished(live)) {
            return Optional.of("job-outlives-primary-roles: job " + job.id());
        }
        if (event instanceof Event.AttemptEnded e
                && e.cause() == Cause.SUCCESS
                && job.attemptOf(e.epoch()) instanceof Attempt ended
                && !hasFinished(ended)) {
            return Optional.of("job-completes-before-its-roles: " + e);
        }
        return event instanceof ReplacementEvent.ReplacementRequested e
                        && RolePrograms.of(job.spec(), e.replacement().rank()).group() == 0
                ? Optional.of("role-restarts-alone-unasked: " + e)
                : Optional.empty();
    }

    private static boolean hasFinished(Attempt attempt) {
        return attempt.lastOfEachRank().stream()
                .filter(Worker::awaited)
                .allMatch(one -> one.exited() && !one.left());
    }

    public static Optional<String> brokenBy(Effect effect) {
        if (!(effect instanceof Effect.Send(Order.StartWorker start))
                || start.spec().programs().isEmpty()) {
            return Optional.empty();
        }
        JobSpec job = start.spec();
        int rank = start.gang().rankOf(start.allocation().rank());
        if (start.allocation().gpuCount() != job.workerOf(rank).gpus().count()) {
            return Optional.of(
                    "role-gets-other-gpus: job %d rank %d".formatted(start.jobId(), rank));
        }
        long own =
                start.gang().membership().addresses().stream()
                        .filter(one -> one.rank() == rank)
                        .count();
        return own == RolePrograms.ports(job, RolePrograms.indexOf(job, rank)).size()
                ? Optional.empty()
                : Optional.of(
                        "role-lacks-its-ports: job %d rank %d".formatted(start.jobId(), rank));
    }
}
