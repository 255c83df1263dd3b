package io.stoker.scheduler.job;

import io.stoker.model.JobSpec;
import io.stoker.model.image.JobAge;
import java.util.List;

/// One waiting job.
///
/// @param jobId its number, given in the order of submission
/// @param spec what it wants
/// @param priority higher goes first; a running job may have more than its own, see [JobAge]
/// @param queuedAt the time that ageing counts from: when it became ready, less what it waited
///   before
/// @param avoidNodes nodes it would rather not use again: taken only when nothing else fits
/// @param progress what it has behind it
public record PendingJob(
        long jobId,
        JobSpec spec,
        int priority,
        long queuedAt,
        List<Integer> avoidNodes,
        Progress progress) {
    public PendingJob {
        avoidNodes =
                avoidNodes.isEmpty() ? List.of() : avoidNodes.stream().distinct().sorted().toList();
    }

    /// A job that never ran.
    public PendingJob(
            long jobId, JobSpec spec, int priority, long queuedAt, List<Integer> avoidNodes) {
        this(jobId, spec, priority, queuedAt, avoidNodes, Progress.NONE);
    }

    /// {@return the same job under another number: the next task of an array}
    public PendingJob withNumber(long number) {
        return new PendingJob(number, spec, priority, queuedAt, avoidNodes, progress);
    }

    /// {@return the same job at a smaller size, without spares}
    public PendingJob withWorkers(int workers) {
        return new PendingJob(
                jobId,
                spec.withTopology(spec.topology().withSpares(0)).withWorkers(workers),
                priority,
                queuedAt,
                avoidNodes,
                progress);
    }

    /// {@return how long its next attempt is expected to run, ms; 0 when nobody said}
    public long remainingMillis() {
        long estimate = spec.time().estimateMillis();
        long kept = progress.keptMillis();
        return estimate == 0
                ? 0
                : Math.max(1, estimate - kept + spec.checkpoint().startMillis(kept));
    }

    /// {@return since when it waits, epoch ms: since its last attempt ended, else since it became
    /// ready}
    public long waitsSince() {
        return Math.max(queuedAt, progress.endedAt());
    }

    /// {@return its place in the order of arrival, which it keeps when it returns to its queue}
    public long arrivedAt() {
        return progress.arrivedAt() == 0 ? queuedAt : progress.arrivedAt();
    }

    /// {@return this job, which waited until `startedAt` and runs since, as it would wait if it
    /// stopped at `now`, lost nothing and paid nothing: what orders rank a running job by.}
    public PendingJob afterRunning(long startedAt, long now) {
        Progress ran = progress.and(spec.totalGpuMilli(), startedAt, now);
        long before = progress.keptMillis();
        long worked = ran.keptMillis() - before - spec.checkpoint().startMillis(before);
        long kept = before + Math.max(0, worked);
        return new PendingJob(
                jobId,
                spec,
                priority,
                queuedAt,
                avoidNodes,
                new Progress(
                        ran.attainedGpuMillis(),
                        // What remains counts a restart that it does not pay if it runs on.
                        kept + spec.checkpoint().startMillis(kept),
                        ran.firstStartedAt(),
                        progress.endedAt(),
                        false,
                        progress.arrivedAt()));
    }

    /// {@return this job, which waited until `startedAt` (0 when it has not started) and ran since,
    /// as it waits once it was told to stop at `now`: its checkpoint holds a part of the run}
    public PendingJob afterStop(long startedAt, long now) {
        // A priority that it had only against preemption ends with the attempt.
        int own = Math.min(priority, spec.priority());
        if (startedAt == 0) {
            return new PendingJob(jobId, spec, own, queuedAt, avoidNodes, progress);
        }
        Progress ran = progress.and(spec.totalGpuMilli(), startedAt, now);
        long before = progress.keptMillis();
        long saved = spec.checkpoint().savedMillis(before, Math.max(0, now - startedAt), true);
        return new PendingJob(
                jobId,
                spec,
                own,
                queuedAt + Math.max(0, now - startedAt),
                avoidNodes,
                new Progress(
                        ran.attainedGpuMillis(),
                        before + saved,
                        ran.firstStartedAt(),
                        now,
                        progress.thrashing(),
                        arrivedAt()));
    }
}
