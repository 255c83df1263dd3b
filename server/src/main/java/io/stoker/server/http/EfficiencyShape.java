package io.stoker.server.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.model.AttemptImage;
import io.stoker.model.Cause;
import io.stoker.model.Checkpoints;
import io.stoker.model.JobImage;
import io.stoker.model.WorkerImage;
import io.stoker.server.view.WorkerUse;
import java.util.List;
import java.util.Optional;

/// What a job used of what it held, and where its time went, as JSON. Counts the attempts that are
/// still kept, and the workers that were measured.
final class EfficiencyShape {

    private double coreMillisHeld;
    private double coreMillisUsed;
    private double workerMillis;
    private long memoryHeldBytes;
    private long memoryPeakBytes;
    private long gpuMillis;
    private double gpuBusyMillis;
    private long gpuMemoryPeakBytes;
    private int measured;

    private EfficiencyShape() {}

    static ObjectNode of(JobImage job, List<WorkerUse> uses, long now) {
        EfficiencyShape sums = new EfficiencyShape();
        for (WorkerUse use : uses) {
            worker(job, use).ifPresent(worker -> sums.add(worker, use, now));
        }
        ObjectNode node =
                Json.ofKind("Efficiency")
                        .put("job", job.id())
                        .put("name", job.spec().name())
                        .put("state", job.state().name())
                        .put("workersMeasured", sums.measured);
        time(node.putObject("time"), job, now);
        sums.gpu(node.putObject("gpu"), job);
        sums.cpu(node.putObject("cpu"));
        sums.memory(node.putObject("memory"));
        return node;
    }

    private static Optional<WorkerImage> worker(JobImage job, WorkerUse use) {
        return job.attempts().stream()
                .filter(attempt -> attempt.epoch() == use.epoch())
                .flatMap(attempt -> attempt.workers().stream())
                .filter(worker -> worker.allocation().rank() == use.rank())
                .findFirst();
    }

    private void add(WorkerImage worker, WorkerUse use, long now) {
        long ranMillis =
                worker.startedAt() == 0
                        ? 0
                        : (worker.exitedAt() == 0 ? now : worker.exitedAt()) - worker.startedAt();
        measured++;
        workerMillis += ranMillis;
        coreMillisHeld += worker.allocation().cpuMilli() / 1_000.0 * ranMillis;
        coreMillisUsed += use.cpuMillis();
        memoryHeldBytes = Math.max(memoryHeldBytes, worker.allocation().memoryMib() << 20);
        memoryPeakBytes = Math.max(memoryPeakBytes, use.memoryPeakBytes());
        gpuMillis += use.gpuMillis();
        gpuBusyMillis += use.gpuBusyMillis();
        gpuMemoryPeakBytes = Math.max(gpuMemoryPeakBytes, use.gpuMemoryPeakBytes());
    }

    /// Adds where the job's time went: total = waiting + starting + running; saving and lost time
    /// are parts of running.
    private static void time(ObjectNode node, JobImage job, long now) {
        long end = job.finishedAt() == 0 ? now : job.finishedAt();
        long starting = 0;
        long running = 0;
        long lost = 0;
        for (AttemptImage attempt : job.attempts()) {
            long until = attempt.endedAt() == 0 ? now : attempt.endedAt();
            long ran = attempt.startedAt() == 0 ? 0 : until - attempt.startedAt();
            running += ran;
            starting += until - attempt.placedAt() - ran;
            boolean thrownAway =
                    attempt.endedAt() != 0 && !attempt.cause().equals(Optional.of(Cause.SUCCESS));
            lost += thrownAway ? Math.max(0, ran - attempt.savedMillis()) : 0;
        }
        long saving =
                job.checkpoints().heard().stream()
                        .map(Checkpoints.Heard::report)
                        .mapToLong(report -> report.tookMillis())
                        .sum();
        long total = end - job.submittedAt();
        node.put("totalSeconds", total / 1000.0)
                .put("waitingSeconds", Math.max(0, total - starting - running) / 1000.0)
                .put("startingSeconds", starting / 1000.0)
                .put("runningSeconds", running / 1000.0)
                .put("savingSeconds", saving / 1000.0)
                .put("lostSeconds", lost / 1000.0);
    }

    private void gpu(ObjectNode node, JobImage job) {
        node.put("count", job.spec().totalGpuMilli() / 1000.0);
        node.set("accounted", JobShape.gpuSeconds(job.account()));
        Json.numberOrNull(node, "busyRatio", gpuBusyMillis / gpuMillis, gpuMillis > 0);
        Json.numberOrNull(node, "memoryPeakBytes", gpuMemoryPeakBytes, gpuMillis > 0);
    }

    private void cpu(ObjectNode node) {
        Json.numberOrNull(node, "usedSeconds", coreMillisUsed / 1000.0, measured > 0);
        Json.numberOrNull(node, "coresUsed", coreMillisUsed / workerMillis, workerMillis > 0);
        Json.numberOrNull(node, "heldSeconds", coreMillisHeld / 1000.0, coreMillisHeld > 0);
        Json.numberOrNull(node, "usedRatio", coreMillisUsed / coreMillisHeld, coreMillisHeld > 0);
    }

    private void memory(ObjectNode node) {
        Json.numberOrNull(node, "peakBytes", memoryPeakBytes, memoryPeakBytes > 0);
        Json.numberOrNull(node, "heldBytes", memoryHeldBytes, memoryHeldBytes > 0);
        Json.numberOrNull(
                node,
                "usedRatio",
                (double) memoryPeakBytes / memoryHeldBytes,
                memoryHeldBytes > 0 && memoryPeakBytes > 0);
    }
}
