package io.stoker.api.job;

import io.stoker.api.array.BestTask;
import io.stoker.api.cost.JobCost;
import io.stoker.api.history.GpuUse;
import io.stoker.api.result.ResultStatus;
import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Omitted;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("The status of a job.")
@SchemaName("JobStatusDetail")
public record JobStatus(
        @Doc("the last six are final")
                @Values({
                    "PENDING",
                    "SCHEDULED",
                    "RUNNING",
                    "COMPLETED",
                    "FAILED",
                    "CANCELLED",
                    "TIMED_OUT",
                    "DEADLINE_MISSED",
                    "REJECTED"
                })
                String state,
        @Doc("the state in lower case; `preempted` or `moving` while such a job waits again")
                String display,
        @Doc(
                        "`SCALING` while workers join or leave; `CHECKPOINTING` while a checkpoint is awaited; "
                                + "`REPLACING` while a worker is replaced; `WAITING` while the gang cannot go on without it; "
                                + "`STOPPING` while workers of an ended job still hold their places")
                List<String> flags,
        @Nullable EstimatedStart estimate,
        @Doc("why it waits") @Nullable Reason reason,
        @Nullable String heldBy,
        @Doc("id of the newest scheduling decision about it") @Nullable String decision,
        @Nullable DeadlineStatus deadline,
        @Doc("such as `16x8 H100`") String request,
        @Doc("workers of the live gang; 0 without one") int size,
        int attempt,
        int retries,
        int requeues,
        @Timestamp @Nullable String submittedAt,
        @Doc("when it last became ready to start") @Timestamp @Nullable String queuedAt,
        @Timestamp @Nullable String pausedUntil,
        @Timestamp @Nullable String firstStartedAt,
        @Timestamp @Nullable String startedAt,
        @Timestamp @Nullable String finishedAt,
        @Doc("from `queuedAt` to the newest start, or to now") double waitSeconds,
        @Doc("of the newest attempt") double runSeconds,
        List<String> nodes,
        int nodeCount,
        @Doc("whether a GPU that it holds, or last held, has no hardware behind it")
                boolean virtual,
        @Doc(
                        "why it ended or was last requeued: `SUCCESS`, `USER_ERROR`, `OUT_OF_MEMORY`,"
                                + " `NODE`, `GPU`, `NETWORK`, `HANG`, `TIMEOUT`, `DEADLINE`, `PREEMPTED`, "
                                + "`CANCELLED`, `REQUEUED`, `UNSCHEDULABLE`, `MISSING_OUTPUT` or `MIGRATED`")
                @Nullable String cause,
        @Nullable Integer exitCode,
        String message,
        List<String> avoidNodes,
        GpuSeconds gpuSeconds,
        @Nullable JobCost cost,
        @Doc("the tasks of an array, by state") @Nullable Tasks tasks,
        @Doc("of the newest attempt") @Omitted @Nullable List<Worker> workers,
        @Omitted @Nullable List<Attempt> attempts,
        @Doc("the newest complete checkpoint, from which the next attempt resumes")
                @Omitted(with = "workers")
                @Nullable Checkpoint checkpoint,
        @Doc("a request to save that the job has not answered yet") @Omitted(with = "workers")
                @Nullable AwaitedCheckpoint checkpointAsked,
        @Doc("the newest reports about checkpoints, oldest first") @Omitted
                @Nullable List<CheckpointOutcome> checkpoints,
        @Doc("the last report of the worker with the lowest rank") @Omitted(with = "workers")
                @Nullable Progress progress,
        @Doc("when its last hold or dependency ended, before its first start") @Omitted @Timestamp
                @Nullable String releasedAt,
        @Doc("of a running training; only for a single job") @Omitted
                @Nullable Protection protection,
        @Doc("absent where nothing was measured") @Omitted @Nullable GpuUse gpuUse,
        @Doc("absent if the job has written no file; only for a single job") @Omitted
                @Nullable ResultStatus result) {

    public record Reason(String code, String message) {}

    public record Tasks(
            int count,
            int pending,
            int running,
            int succeeded,
            int failed,
            int cancelled,
            int timedOut,
            int deadlineMissed,
            int rejected,
            @Doc("weak trials that `search` has stopped; they do not count as cancelled")
                    int stopped,
            @Doc("so far") @Nullable BestTask best) {}

    public record Worker(
            int rank,
            String node,
            int nodeId,
            List<Integer> gpus,
            int milliEach,
            @Doc("`ORDERED`, `RUNNING`, `STOPPING` or `EXITED`") String state,
            boolean holding,
            @Doc("false once it has left its gang") boolean member,
            @Timestamp @Nullable String startedAt,
            @Timestamp @Nullable String exitedAt,
            @Nullable Integer exitCode,
            @Doc("as the job's, or `RESIZED`") @Nullable String cause,
            String message,
            @Doc("under `retries.scope: worker`; unique in the attempt, while `rank` is reused")
                    @Omitted
                    @Nullable Integer memberNumber,
            @Doc("in a job with roles") @Omitted @Nullable String role) {}

    public record Attempt(
            int number,
            long epoch,
            @Timestamp @Nullable String placedAt,
            @Timestamp @Nullable String startedAt,
            @Timestamp @Nullable String endedAt,
            @Nullable String cause,
            String message,
            List<String> nodes,
            @Doc("under `retries.scope: worker`") @Omitted @Nullable Replacements replacements) {}

    public record Replacements(
            int count,
            double lostGpuSeconds,
            @Doc("how long the gang had too few workers to go on") double waitedSeconds,
            @Doc("the newest 100, with those in progress last") List<Replacement> items) {}

    public record Replacement(
            int rank,
            @Values({"stopping", "pending", "joining", "replaced", "cancelled"}) String state,
            @Doc("of the old worker") int memberNumber,
            String node,
            @Doc("the new worker's member number") @Nullable Integer successor,
            @Nullable String successorNode,
            @Doc("as the job's; `MIGRATED` for a move, `RESIZED` when its group lost a worker")
                    String cause,
            String message,
            @Timestamp @Nullable String requestedAt,
            double seconds,
            @Doc("null while in progress") @Nullable Double lostGpuSeconds,
            @Doc("of a move") @Values({"DRAINED", "AT_RISK", "STRAGGLER"}) @Omitted
                    @Nullable String moveCause) {}

    public record Checkpoint(
            @Nullable Long step,
            @Nullable String path,
            long bytes,
            @Nullable Double tookSeconds,
            @Timestamp @Nullable String at,
            String node,
            int attempt,
            @Doc("nodes whose checkpoint store has all or part of it") List<String> keptOn) {}

    public record AwaitedCheckpoint(
            @Values({
                        "periodic",
                        "request",
                        "time_limit",
                        "drain",
                        "maintenance",
                        "stop",
                        "precaution"
                    })
                    String why,
            String by,
            @Timestamp @Nullable String at,
            @Timestamp @Nullable String until) {}

    public record CheckpointOutcome(
            @Values({"saved", "refused", "failed", "unanswered"}) String outcome,
            @Values({
                        "periodic",
                        "request",
                        "time_limit",
                        "drain",
                        "maintenance",
                        "stop",
                        "precaution"
                    })
                    String why,
            int attempt,
            @Doc("null where the whole gang was asked") @Nullable Integer rank,
            @Timestamp @Nullable String at,
            @Nullable Long step,
            @Nullable String path,
            long bytes,
            @Nullable Double tookSeconds,
            String message) {}

    public record Progress(
            int rank,
            @Timestamp @Nullable String at,
            @Nullable Long step,
            @Nullable Long of,
            Map<String, @Nullable Double> scalars,
            @Doc("the worker with the longest step time, where workers report one")
                    @Nullable SlowestWorker slowest,
            @Doc("when a running job reaches step `of` at its recent pace") @Omitted @Timestamp
                    @Nullable String lastStepAt) {}

    public record SlowestWorker(
            int rank,
            double stepSeconds,
            double medianSeconds,
            @Doc("whether it takes more than 1.5 times the median") boolean slow) {}

    @Doc("What a training continues from after a fault.")
    public record Protection(
            @Values({"survivors", "checkpoints", "none"}) String level,
            String reason,
            @Doc("steps since the newest checkpoint") @Nullable Long unsavedSteps,
            double unsavedSeconds) {}
}
