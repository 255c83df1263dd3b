package io.stoker.server.view;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What a controller keeps of a job's charts over a restart.
///
/// @param submittedAt tells the job from one with the same id after a restore
public record JobCurves(
        long jobId, long submittedAt, JobProgress progress, List<UseCurve.Point> use) {

    static List<JobCurves> of(Views views, ProgressHistory progress, UseHistory use) {
        return Stream.concat(progress.jobIds().stream(), use.jobIds().stream())
                .distinct()
                .flatMap(id -> views.job(id).stream())
                .map(job ->
                        new JobCurves(
                                job.id(),
                                job.submittedAt(),
                                progress.of(job.id())
                                        .map(JobProgress::ofFirstWorker)
                                        .orElseGet(() ->
                                                new JobProgress(new TreeMap<>(), new TreeMap<>())),
                                use.curve(job.id())))
                .toList();
    }

    void restore(Views views, ProgressHistory progresses, UseHistory uses) {
        if (views.job(jobId).filter(job -> job.submittedAt() == submittedAt).isPresent()) {
            if (!progress.series().isEmpty() || !progress.workers().isEmpty()) {
                progresses.restore(jobId, progress);
            }
            uses.restore(jobId, use);
        }
    }
}
