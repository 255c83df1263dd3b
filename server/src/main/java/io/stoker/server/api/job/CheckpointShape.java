package io.stoker.server.api.job;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.job.JobStatus;
import io.stoker.api.job.SeriesList;
import io.stoker.control.watch.Slowest;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.server.api.resource.Names;
import io.stoker.server.http.Json;
import io.stoker.server.progress.StepTimes;
import io.stoker.server.view.JobProgress;
import io.stoker.server.view.Ranks;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What a job has saved and how far it is, as JSON.
final class CheckpointShape {
    private CheckpointShape() {}

    /// {@return the newest complete checkpoint}
    static JobStatus.@Nullable Checkpoint newest(JobImage job, Views views) {
        Checkpoints.Saved saved = job.checkpoints().newest().orElse(null);
        if (saved == null) {
            return null;
        }
        return new JobStatus.Checkpoint(
                step(saved.step()),
                Json.orNull(saved.path()),
                saved.bytes(),
                Json.secondsOrNull(saved.tookMillis()),
                Json.time(saved.at()),
                Names.node(views, saved.nodeId()),
                attempt(job, saved.epoch()),
                views.copies().nodes(job.id(), saved.epoch(), saved.step()));
    }

    static JobStatus.@Nullable AwaitedCheckpoint awaited(JobImage job) {
        Checkpoints.Asked asked = job.checkpoints().asked().orElse(null);
        if (asked == null) {
            return null;
        }
        return new JobStatus.AwaitedCheckpoint(
                Json.lower(asked.why()),
                asked.by(),
                Json.time(asked.at()),
                Json.time(asked.untilAt()));
    }

    /// {@return the newest reports}
    static List<JobStatus.CheckpointOutcome> outcomes(JobImage job) {
        return job.checkpoints().heard().stream().map(one -> outcome(job, one)).toList();
    }

    private static JobStatus.CheckpointOutcome outcome(JobImage job, Checkpoints.Heard one) {
        CheckpointReport report = one.report();
        return new JobStatus.CheckpointOutcome(
                Json.lower(report.outcome()),
                Json.lower(one.why()),
                attempt(job, one.epoch()),
                one.rank() == Checkpoints.GANG ? null : Ranks.of(job, one.epoch()).rank(one.rank()),
                Json.time(one.at()),
                step(report.step()),
                Json.orNull(report.path()),
                report.bytes(),
                Json.secondsOrNull(report.tookMillis()),
                report.message());
    }

    /// {@return a step, or null for the -1 of a worker that named none}
    static @Nullable Long step(long step) {
        return step < 0 ? null : step;
    }

    /// {@return the number of the attempt, 0 for one that is not kept any more}
    private static int attempt(JobImage job, long epoch) {
        return job.attempts().stream()
                .filter(attempt -> attempt.epoch() == epoch)
                .mapToInt(AttemptImage::number)
                .findFirst()
                .orElse(0);
    }

    /// {@return what the worker with the lowest rank said last}
    static JobStatus.@Nullable Progress progress(
            SortedMap<Integer, JobProgress.Worker> workers, long lastStepAt) {
        if (workers.isEmpty()) {
            return null;
        }
        JobProgress.Worker first = workers.values().iterator().next();
        Map<String, @Nullable Double> scalars = new LinkedHashMap<>();
        first.scalars().forEach((name, value) -> scalars.put(name, finite(value)));
        scalars.remove(JobProgress.PROTECTION);
        return new JobStatus.Progress(
                workers.firstKey(),
                Json.time(first.at()),
                step(first.step()),
                first.of() > 0 ? first.of() : null,
                scalars,
                StepTimes.slowest(workers).map(CheckpointShape::slowest).orElse(null),
                Json.time(lastStepAt));
    }

    private static JobStatus.SlowestWorker slowest(Slowest worker) {
        return new JobStatus.SlowestWorker(
                worker.rank(), worker.seconds(), worker.medianSeconds(), worker.slow());
    }

    /// JSON has no word for what is no number.
    private static @Nullable Double finite(double value) {
        return Double.isFinite(value) ? value : null;
    }

    /// {@return the series of a job, each point as its time, step and value}
    static SeriesList series(long jobId, Optional<JobProgress> progress, Optional<String> only) {
        List<SeriesList.Series> items = new ArrayList<>();
        progress.ifPresent(known ->
                known.series()
                        .forEach((name, series) -> {
                            if (only.orElse(name).equals(name)
                                    && !name.equals(JobProgress.PROTECTION)) {
                                items.add(series(name, series));
                            }
                        }));
        return new SeriesList(V1, "SeriesList", jobId, items);
    }

    private static SeriesList.Series series(String name, JobProgress.Series series) {
        return new SeriesList.Series(
                name, series.points().stream().map(CheckpointShape::point).toList());
    }

    private static SeriesList.Point point(JobProgress.Point point) {
        return new SeriesList.Point(
                Json.time(point.at()), step(point.step()), finite(point.value()));
    }
}
