package io.stoker.scheduler.job;

import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.capacity.GpuTime;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;

/// What a job has behind it when it waits again.
///
/// @param attainedGpuMillis GPU-milliseconds its attempts have run, lost work included
/// @param keptMillis run time that a next attempt need not repeat, thanks to checkpoints
/// @param firstStartedAt when it first ran, epoch ms; 0 before
/// @param endedAt when its last attempt ended, epoch ms; 0 before
/// @param thrashing whether its last attempts were all preempted soon after they began
/// @param arrivedAt its place in the order of arrival, epoch ms; 0 before it has run
public record Progress(
        long attainedGpuMillis,
        long keptMillis,
        long firstStartedAt,
        long endedAt,
        boolean thrashing,
        long arrivedAt) {
    public Progress(long attainedGpuMillis, long keptMillis, long firstStartedAt, long endedAt) {
        this(attainedGpuMillis, keptMillis, firstStartedAt, endedAt, false, 0);
    }

    /// Never ran.
    public static final Progress NONE = new Progress(0, 0, 0, 0);

    /// {@return what a job has behind it}
    ///
    /// @param account its GPU time, in thousandths
    public static Progress of(
            GpuTime account, long keptMillis, long firstStartedAt, long endedAt, long arrivedAt) {
        long attained = (account.useful() + account.lost()) / GpuRequest.WHOLE_MILLI;
        return attained == 0
                        && keptMillis == 0
                        && firstStartedAt == 0
                        && endedAt == 0
                        && arrivedAt == 0
                ? NONE
                : new Progress(attained, keptMillis, firstStartedAt, endedAt, false, arrivedAt);
    }

    /// {@return what the job of this image has behind it}
    public static Progress of(JobImage job) {
        long ended = job.attempts().stream().mapToLong(AttemptImage::endedAt).max().orElse(0);
        return of(
                job.account(),
                job.keptMillis(),
                job.firstStartedAt(),
                ended,
                job.age().arrivedAt());
    }

    /// {@return this and one more run, nothing of it lost}
    ///
    /// @param gpuMilli thousandths of GPUs that it holds
    public Progress and(long gpuMilli, long startedAt, long untilAt) {
        long ran = Math.max(0, untilAt - startedAt);
        return new Progress(
                attainedGpuMillis + ran * gpuMilli / 1_000,
                keptMillis + ran,
                firstStartedAt == 0 ? startedAt : firstStartedAt,
                untilAt,
                false,
                arrivedAt);
    }

    public Progress withThrashing(boolean value) {
        return value == thrashing
                ? this
                : new Progress(
                        attainedGpuMillis, keptMillis, firstStartedAt, endedAt, value, arrivedAt);
    }
}
