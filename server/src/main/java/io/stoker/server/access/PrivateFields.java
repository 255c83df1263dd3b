package io.stoker.server.access;

import static io.stoker.server.access.PublicReasons.HIDDEN;

import io.stoker.model.Cause;
import io.stoker.model.JobSpec;
import io.stoker.model.PrivateVariables;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.WorkerExit;
import io.stoker.model.Workload;
import io.stoker.model.array.ArrayImage;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.Roster;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.search.SearchRules;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceStatus;
import io.stoker.model.worker.Replacement;
import io.stoker.server.history.HistoryReader;
import io.stoker.server.progress.StepTimes;
import io.stoker.server.view.JobProgress;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Removes what only a job's user and operators may see: its command, its variables (which hold its
/// webhook URL), what it wrote, and failure messages, which may quote any of these.
///
/// `field-visibility.txt` declares for each field who sees it, and `FieldVisibilityTest` checks
/// this class against it.
final class PrivateFields {

    private static final Workload NO_COMMAND = new Workload.Exec(List.of(HIDDEN));
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}(\\.\\d{1,9})?");
    private static final Set<String> STEP_SERIES =
            Set.of(
                    JobProgress.STEP,
                    JobProgress.PROTECTION,
                    StepTimes.NAME,
                    "data_seconds",
                    "compute_seconds",
                    "communication_seconds");

    private final PublicReasons reasons;

    PrivateFields(PublicReasons reasons) {
        this.reasons = reasons;
    }

    static JobSpec hidden(JobSpec spec) {
        return spec.toBuilder()
                .workload(
                        spec.workload() instanceof Workload.Builtin own ? hidden(own) : NO_COMMAND)
                .programs(RolePrograms.blanked(spec, NO_COMMAND))
                .environment(Collections.emptySortedMap())
                .privateVariables(PrivateVariables.NONE)
                .setupKey(Optional.empty())
                .search(spec.search().map(SearchRules::withMetricHidden))
                .build();
    }

    /// Durations and sizes stay; a plug-in's other parameters are its command.
    private static Workload hidden(Workload.Builtin builtin) {
        var parameters = new TreeMap<>(builtin.parameters());
        parameters.replaceAll((_, value) -> NUMBER.matcher(value).matches() ? value : HIDDEN);
        return new Workload.Builtin(builtin.executor(), parameters);
    }

    JobImage hidden(JobImage job) {
        return new JobImage(
                job.id(),
                hidden(job.spec()),
                job.state(),
                job.heldBy(),
                job.submittedAt(),
                job.queuedAt(),
                job.pausedUntil(),
                job.retries(),
                job.requeues(),
                job.attempts().stream().map(attempt -> hidden(job, attempt)).toList(),
                job.avoidNodes(),
                job.firstStartedAt(),
                job.finishedAt(),
                job.cause(),
                job.exitCode(),
                reasons.ofJob(
                        Optional.of(job), job.cause().orElse(Cause.USER_ERROR), job.message()),
                job.account(),
                job.keptMillis(),
                job.claim(),
                job.tasks().map(ArrayImage::withoutValues),
                job.promise(),
                hidden(job.checkpoints()),
                job.retriesSince(),
                job.cost(),
                job.cancelSource(),
                job.releasedAt(),
                job.measured(),
                job.age());
    }

    private AttemptImage hidden(JobImage job, AttemptImage attempt) {
        return new AttemptImage(
                attempt.number(),
                attempt.epoch(),
                attempt.workers().stream().map(PrivateFields::hidden).toList(),
                attempt.placedAt(),
                attempt.startedAt(),
                attempt.endedAt(),
                attempt.cause(),
                reasons.ofAttempt(
                        Optional.of(job),
                        attempt.number(),
                        attempt.cause().orElse(Cause.USER_ERROR),
                        attempt.message()),
                attempt.savedMillis(),
                attempt.keptMillis(),
                hidden(attempt.roster()),
                attempt.inheritedLostAfterMillis());
    }

    private static Roster hidden(Roster roster) {
        return new Roster(
                roster.joiners(),
                roster.open().stream().map(PrivateFields::hidden).toList(),
                roster.closed().stream().map(PrivateFields::hidden).toList(),
                roster.waits(),
                roster.reportsJoins());
    }

    static Replacement hidden(Replacement replacement) {
        return PublicReasons.isControllersOwn(replacement.exit().cause())
                ? replacement
                : replacement.withReason(PublicReasons.ofExit(replacement.exit()));
    }

    private static Checkpoints hidden(Checkpoints checkpoints) {
        return new Checkpoints(
                checkpoints.newest().map(PrivateFields::hidden),
                Optional.empty(),
                checkpoints.heard().stream().map(PrivateFields::hidden).toList(),
                checkpoints.asked(),
                checkpoints.discardedEpoch());
    }

    private static Checkpoints.Saved hidden(Checkpoints.Saved saved) {
        return new Checkpoints.Saved(
                saved.epoch(),
                saved.nodeId(),
                saved.at(),
                saved.step(),
                "",
                saved.bytes(),
                saved.tookMillis());
    }

    private static Checkpoints.Heard hidden(Checkpoints.Heard heard) {
        return new Checkpoints.Heard(
                heard.epoch(),
                heard.rank(),
                heard.number(),
                heard.at(),
                heard.why(),
                hidden(heard.report()));
    }

    static CheckpointReport hidden(CheckpointReport report) {
        return new CheckpointReport(
                report.outcome(),
                report.step(),
                "",
                report.bytes(),
                report.tookMillis(),
                report.part(),
                report.parts(),
                PublicReasons.hidden(report.message()),
                report.agoMillis());
    }

    HistoryReader.Attempt hidden(JobImage job, HistoryReader.Attempt attempt) {
        Cause cause =
                Arrays.stream(Cause.values())
                        .filter(one -> one.name().equals(attempt.cause()))
                        .findFirst()
                        .orElse(Cause.USER_ERROR);
        return new HistoryReader.Attempt(
                attempt.number(),
                attempt.workers(),
                attempt.placedAt(),
                attempt.startedAt(),
                attempt.endedAt(),
                attempt.cause(),
                reasons.ofAttempt(Optional.of(job), attempt.number(), cause, attempt.message()));
    }

    private static WorkerImage hidden(WorkerImage worker) {
        return worker.exit().isEmpty()
                ? worker
                : new WorkerImage(
                        worker.allocation(),
                        worker.state(),
                        worker.holding(),
                        worker.startedAt(),
                        worker.exitedAt(),
                        worker.exit().map(PrivateFields::hidden),
                        worker.joinedAt(),
                        worker.leftAt(),
                        worker.bookedAt(),
                        worker.measured(),
                        worker.measuredAt());
    }

    static WorkerExit hidden(WorkerExit exit) {
        return new WorkerExit(
                exit.code(),
                exit.cause(),
                PublicReasons.ofExit(exit),
                exit.refused(),
                exit.memoryKill());
    }

    static ScheduleSpec hidden(ScheduleSpec spec) {
        return new ScheduleSpec(
                spec.name(),
                spec.cron(),
                spec.overlap(),
                spec.paused(),
                hidden(spec.job()),
                spec.workflow()
                        .map(one ->
                                one.withJobs(
                                        one.jobs().stream().map(PrivateFields::hidden).toList())));
    }

    static Service hidden(Service service) {
        ServiceStatus status = service.status();
        return new Service(
                service.spec().withTemplate(hidden(service.spec().template())),
                service.version(),
                service.revisions().stream()
                        .map(one ->
                                new Service.Revision(
                                        one.number(),
                                        one.createdAt(),
                                        hidden(one.template()),
                                        one.settings()))
                        .toList(),
                service.desired(),
                service.decisions(),
                new ServiceStatus(
                        status.target(),
                        status.stable(),
                        status.rolloutError().isEmpty() ? "" : "the rollout failed: " + HIDDEN,
                        status.replicas().stream()
                                .map(one ->
                                        one.in(
                                                one.phase(),
                                                one.sinceAt(),
                                                one.problem(),
                                                PublicReasons.hidden(one.message())))
                                .toList(),
                        status.failures(),
                        status.retryAt(),
                        status.lastError().isEmpty() ? "" : "a replica failed: " + HIDDEN,
                        status.startMillis(),
                        status.canary()),
                service.keptOwner(),
                service.scaledDownBy());
    }

    private static ReplicaTemplate hidden(ReplicaTemplate template) {
        return template.withJob(hidden(template.job()));
    }

    /// Steps and the times of a step stay. A job's other numbers are its output.
    static SortedMap<Integer, JobProgress.Worker> hidden(
            SortedMap<Integer, JobProgress.Worker> workers) {
        var shown = new TreeMap<>(workers);
        shown.replaceAll((_, worker) ->
                new JobProgress.Worker(
                        worker.epoch(),
                        worker.at(),
                        worker.step(),
                        worker.of(),
                        onlySteps(worker.scalars()),
                        worker.steppedAt()));
        return shown;
    }

    static JobProgress hidden(JobProgress progress) {
        return new JobProgress(hidden(progress.workers()), onlySteps(progress.series()));
    }

    private static <T> SortedMap<String, T> onlySteps(SortedMap<String, T> byName) {
        var shown = new TreeMap<>(byName);
        shown.keySet().retainAll(STEP_SERIES);
        return shown;
    }
}
