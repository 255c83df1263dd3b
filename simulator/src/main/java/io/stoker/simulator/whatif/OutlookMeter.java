package io.stoker.simulator.whatif;

import io.stoker.control.forecast.ForecastRun;
import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.event.Event;
import io.stoker.model.feature.PodJob;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.StateImage;
import io.stoker.simulator.physics.Tariff;
import io.stoker.simulator.report.Distribution;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Measures one run from a fork, by its events.
///
/// Held jobs and those whose pods cannot start are left out. Of an array each task counts as a job
/// that began to wait with it.
final class OutlookMeter implements ForecastRun.Watcher {

    private static final List<Cause> INTERRUPTIONS =
            List.of(Cause.PREEMPTED, Cause.MIGRATED, Cause.NODE, Cause.GPU);

    private final long startAt;
    private final GpuMeter gpus;
    private final Set<Long> waiting = new LinkedHashSet<>();
    private final Map<Long, Long> arrayOf = new LinkedHashMap<>();
    private final Set<Long> begun = new LinkedHashSet<>();
    private final Map<Long, Long> deadlines = new LinkedHashMap<>();
    private final Map<Long, Long> startedAt = new LinkedHashMap<>();

    /// How long each job that got a place has waited in all: one that is stopped waits again.
    private final Map<Long, Double> waitSeconds = new LinkedHashMap<>();

    private final Map<Long, String> users = new LinkedHashMap<>();
    private long lastPlacedAt;
    private long lastEndAt;
    private GpuMeter.Reading whenPlaced;
    private GpuMeter.Reading whenEnded;
    private int deadlinesMissed;
    private int interrupted;

    OutlookMeter(StateImage image, long startAt, Tariff tariff) {
        this.startAt = startAt;
        this.lastPlacedAt = startAt;
        this.lastEndAt = startAt;
        this.gpus = new GpuMeter(image, tariff);
        this.whenPlaced = gpus.read();
        this.whenEnded = whenPlaced;
        image.jobs().stream()
                .filter(job -> !job.state().terminal() && job.heldBy().isEmpty())
                .filter(job -> !PodJob.waits(job.spec()) && !ReplicaTemplate.isRollout(job.spec()))
                .forEach(this::found);
    }

    private void found(JobImage job) {
        job.spec().task().ifPresent(task -> arrayOf.put(job.id(), task.arrayId()));
        boolean tasksWait = job.tasks().map(tasks -> tasks.allBegunAt() == 0).orElse(false);
        if (job.state() == JobState.PENDING || tasksWait) {
            waiting.add(job.id());
        }
        if (job.tasks().map(tasks -> tasks.begun() > 0).orElse(false)) {
            begun.add(job.id());
        }
        note(job.id(), job.spec());
    }

    private void note(long jobId, JobSpec spec) {
        users.put(jobId, spec.user());
        if (spec.time().deadlineAt() != 0) {
            deadlines.put(jobId, spec.time().deadlineAt());
        }
    }

    @Override
    public void passes(long from, long until) {
        gpus.passes(from, until);
    }

    @Override
    public void happens(long at, Event event) {
        gpus.happens(event);
        switch (event) {
            case Event.JobSubmitted e -> {
                waiting.add(e.jobId());
                note(e.jobId(), e.spec());
            }
            case Event.JobRequeued e -> waiting.add(e.jobId());
            case Event.TaskDiverged e -> arrayOf.put(e.jobId(), e.arrayId());
            case Event.GangPlaced e -> placed(at, e.jobId(), e.queuedAt());
            case Event.AttemptEnded e -> interrupted += INTERRUPTIONS.contains(e.cause()) ? 1 : 0;
            case Event.JobFinished e -> ended(at, e);
            default -> {}
        }
    }

    private void placed(long at, long jobId, long queuedAt) {
        startedAt.putIfAbsent(jobId, at);
        // An array starts with its first task.
        Optional.ofNullable(arrayOf.get(jobId)).ifPresent(id -> startedAt.putIfAbsent(id, at));
        boolean waited = waiting.remove(jobId);
        if (!waited && begun.add(jobId) && arrayOf.containsKey(jobId)) {
            waited = waiting.contains(arrayOf.get(jobId));
            begun.add(arrayOf.get(jobId));
        }
        if (waited) {
            waitSeconds.merge(jobId, (at - queuedAt) / 1_000.0, Double::sum);
            lastPlacedAt = at;
            whenPlaced = gpus.read();
        }
    }

    private void ended(long at, Event.JobFinished event) {
        Long deadline = deadlines.remove(event.jobId());
        boolean late = event.state() == JobState.DEADLINE_MISSED;
        deadlinesMissed += deadline != null && (late || at > deadline) ? 1 : 0;
        // Only a workflow cancels a job here, by skipping it.
        if (arrayOf.get(event.jobId()) == null
                && (begun.contains(event.jobId()) || event.state() == JobState.CANCELLED)) {
            waiting.remove(event.jobId());
        }
        lastEndAt = at;
        whenEnded = gpus.read();
    }

    /// {@return when each job got its first place, epoch ms}
    Map<Long, Long> startedAt() {
        return startedAt;
    }

    /// {@return what was measured; a measure that means nothing for this run is absent}
    ///
    /// @param refused jobs that came and were turned away
    /// @param gpuHoursLost GPU time of runs whose work was thrown away
    Map<Measure, Double> measures(int refused, double gpuHoursLost) {
        Map<Measure, Double> all = new EnumMap<>(Measure.class);
        if (!waitSeconds.isEmpty()) {
            Distribution waits =
                    Distribution.of(
                            waitSeconds.values().stream()
                                    .mapToDouble(Double::doubleValue)
                                    .toArray());
            all.put(Measure.WAIT_MEAN, waits.mean());
            all.put(Measure.WAIT_P90, waits.p90());
            all.put(Measure.WAIT_MEDIAN_USER, waitOfMedianUser());
        }
        long never = waiting.stream().filter(id -> !begun.contains(id)).count();
        if (never == 0) {
            all.put(Measure.QUEUE_EMPTY, (lastPlacedAt - startAt) / 1_000.0);
        }
        if (whenPlaced.gpuMillis() > 0) {
            all.put(Measure.GPUS_IN_USE, whenPlaced.heldGpuMillis() / whenPlaced.gpuMillis());
        }
        all.put(Measure.WORK_DONE, (lastEndAt - startAt) / 1_000.0);
        all.put(Measure.NEVER_START, (double) never + refused);
        all.put(Measure.DEADLINES_MISSED, (double) deadlinesMissed);
        all.put(Measure.INTERRUPTED, (double) interrupted);
        all.put(Measure.WORK_LOST, gpuHoursLost);
        all.put(Measure.COST_USED, whenEnded.heldDollars());
        all.put(Measure.COST_ALL, whenEnded.dollars());
        return all;
    }

    private double waitOfMedianUser() {
        Map<String, DoubleSummaryStatistics> byUser = new LinkedHashMap<>();
        waitSeconds.forEach((id, seconds) ->
                byUser.computeIfAbsent(
                                users.getOrDefault(arrayOf.getOrDefault(id, id), ""),
                                _ -> new DoubleSummaryStatistics())
                        .accept(seconds));
        double[] means =
                byUser.values().stream()
                        .mapToDouble(DoubleSummaryStatistics::getAverage)
                        .sorted()
                        .toArray();
        return (means[(means.length - 1) / 2] + means[means.length / 2]) / 2;
    }
}
