package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.job.Efficiency;
import io.stoker.api.job.ResourceUse;
import io.stoker.model.Cause;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.identity.Subject;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import io.stoker.server.api.cost.RightSizing;
import io.stoker.server.http.Json;
import io.stoker.server.view.MemoryKills;
import io.stoker.server.view.UseCurve;
import io.stoker.server.view.Views;
import io.stoker.server.view.WorkerUse;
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

    static Efficiency of(JobImage job, Views views, long now) {
        EfficiencyShape sums = new EfficiencyShape();
        for (WorkerUse use : views.use(job.id())) {
            worker(job, use).ifPresent(worker -> sums.add(worker, use, now));
        }
        return new Efficiency(
                V1,
                "Efficiency",
                job.id(),
                job.spec().name(),
                job.state().name(),
                sums.measured,
                time(job, now),
                sums.gpu(job),
                sums.cpu(),
                sums.memory(job),
                RightSizing.shown(views, Subject.of(Subject.JOB, job.id()), job.spec()));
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

    /// Where the job's time went: total = waiting + starting + running; saving and lost time are
    /// parts of running.
    private static Efficiency.Times time(JobImage job, long now) {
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
        return new Efficiency.Times(
                total / 1000.0,
                Math.max(0, total - starting - running) / 1000.0,
                starting / 1000.0,
                running / 1000.0,
                saving / 1000.0,
                lost / 1000.0);
    }

    private Efficiency.GpuUse gpu(JobImage job) {
        return new Efficiency.GpuUse(
                job.spec().totalGpuMilli() / 1000.0,
                JobShape.gpuSeconds(job.account()),
                gpuMillis > 0 ? gpuBusyMillis / gpuMillis : null,
                gpuMillis > 0 ? gpuMemoryPeakBytes : null);
    }

    private Efficiency.CpuUse cpu() {
        return new Efficiency.CpuUse(
                measured > 0 ? coreMillisUsed / 1000.0 : null,
                workerMillis > 0 ? coreMillisUsed / workerMillis : null,
                coreMillisHeld > 0 ? coreMillisHeld / 1000.0 : null,
                coreMillisHeld > 0 ? coreMillisUsed / coreMillisHeld : null);
    }

    private Efficiency.MemoryUse memory(JobImage job) {
        return new Efficiency.MemoryUse(
                memoryPeakBytes > 0 ? memoryPeakBytes : null,
                memoryHeldBytes > 0 ? memoryHeldBytes : null,
                memoryHeldBytes > 0 && memoryPeakBytes > 0
                        ? (double) memoryPeakBytes / memoryHeldBytes
                        : null,
                MemoryKills.of(job).orElse(null));
    }

    static ResourceUse.Sample sample(UseCurve.Point point) {
        UseCurve.Gpu gpu = point.gpu();
        return new ResourceUse.Sample(
                Json.time(point.at()),
                point.cores(),
                point.memoryMib(),
                gpu == null ? null : (double) gpu.utilizationRatio(),
                gpu == null ? null : (double) gpu.memoryMib());
    }
}
