package io.stoker.model.image;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.array.ArrayImage;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.cost.Cost;
import io.stoker.model.feature.PodJob;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.model.plan.Promise;
import io.stoker.model.reason.CancelSource;
import java.util.List;
import java.util.Optional;

/// One job, as it stood when the image was taken.
///
/// @param id its number
/// @param spec what was submitted, with the priority it has now
/// @param state where it stands
/// @param heldBy who holds it, empty when nobody does
/// @param submittedAt when it was accepted
/// @param queuedAt when it last became ready to start, or ceased to be
/// @param pausedUntil until when it may not start, 0 for no pause
/// @param retries failures of its own so far
/// @param requeues all returns to the queue, whatever the cause
/// @param attempts attempts so far, oldest first; only the newest few are kept
/// @param avoidNodes nodes that failed it
/// @param firstStartedAt when it first ran, 0 before
/// @param finishedAt when it reached a terminal state, 0 before
/// @param cause why it ended, or why it last went back to its queue
/// @param exitCode the code it ended with
/// @param message one line for people, may be empty
/// @param account its GPU time
/// @param keptMillis run time that its next attempt need not repeat, thanks to checkpoints
/// @param claim the place that is kept for it until others have left it, empty for none
/// @param tasks how far it is, when it is an array
/// @param promise what was promised about its deadline
/// @param checkpoints what it has saved
/// @param retriesSince when the first of its retries was, where they count within a window; else 0
/// @param cost of the GPU time that it has released, with that of its tasks; booked from feature
///   level 6 on
/// @param releasedAt when its last hold or dependency ended before its first start; 0 for never,
///   and below feature level 15
/// @param measured as far as it is booked, with that of its tasks
/// @param age what it keeps from earlier waits
@RecordBuilder
public record JobImage(
        long id,
        JobSpec spec,
        JobState state,
        String heldBy,
        long submittedAt,
        long queuedAt,
        long pausedUntil,
        int retries,
        int requeues,
        List<AttemptImage> attempts,
        List<Integer> avoidNodes,
        long firstStartedAt,
        long finishedAt,
        Optional<Cause> cause,
        int exitCode,
        String message,
        GpuTime account,
        long keptMillis,
        List<Allocation> claim,
        Optional<ArrayImage> tasks,
        Optional<Promise> promise,
        Checkpoints checkpoints,
        long retriesSince,
        Cost cost,
        CancelSource cancelSource,
        long releasedAt,
        MeasuredUse measured,
        JobAge age) {
    public JobImage {
        claim = List.copyOf(claim);
        attempts = List.copyOf(attempts);
        avoidNodes = List.copyOf(avoidNodes);
    }

    /// {@return the newest attempt, when it still lives}
    public Optional<AttemptImage> liveAttempt() {
        return attempts.isEmpty() || attempts.getLast().endedAt() != 0
                ? Optional.empty()
                : Optional.of(attempts.getLast());
    }

    /// {@return whether something other than a lack of resources would keep it from starting}
    public boolean blocked() {
        return blocked(spec, heldBy, pausedUntil);
    }

    /// {@return the same for a job of which no image is at hand}
    public static boolean blocked(JobSpec spec, String heldBy, long pausedUntil) {
        return !heldBy.isEmpty()
                || pausedUntil != 0
                || !spec.dependencies().isNone()
                || spec.results().inputs().awaited() != 0
                || PodJob.waits(spec)
                || ReplicaTemplate.isRollout(spec);
    }

    /// {@return whether one of its own workers still holds a place}
    public boolean holds() {
        return attempts.stream()
                .flatMap(attempt -> attempt.workers().stream())
                .anyMatch(WorkerImage::holding);
    }

    /// {@return whether it has ended and still holds something}
    public boolean stopping() {
        return state.terminal() && holds();
    }

    /// {@return how many attempts there were}
    public int attemptCount() {
        return attempts.isEmpty() ? 0 : attempts.getLast().number();
    }

    /// {@return 1 for a waiting job; for an array, its waiting tasks that have no record}
    public int waitingCount() {
        return waitingCount(
                state,
                tasks.map(array -> spec.array().orElseThrow().count() - array.left().size()));
    }

    /// {@return the same for a job of which no image is at hand}
    ///
    /// @param tasksWithoutRecord present for an array
    public static int waitingCount(JobState state, Optional<Integer> tasksWithoutRecord) {
        return tasksWithoutRecord.orElse(state == JobState.PENDING ? 1 : 0);
    }

    /// {@return the same job with another specification}
    public JobImage withSpec(JobSpec other) {
        return JobImageBuilder.builder(this).spec(other).build();
    }
}
