package io.stoker.server.access;

import io.stoker.model.AttemptImage;
import io.stoker.model.Cause;
import io.stoker.model.Event;
import io.stoker.model.JobImage;
import io.stoker.model.JobSpec;
import io.stoker.model.PodEvent;
import io.stoker.model.Replacement;
import io.stoker.model.ReplacementEvent.ReplacementCancelled;
import io.stoker.model.ReplacementEvent.ReplacementPlaced;
import io.stoker.model.ReplacementEvent.ReplacementRequested;
import io.stoker.model.ReplacementEvent.WorkerReplaced;
import io.stoker.model.ReplicaTemplate;
import io.stoker.model.Roster;
import io.stoker.model.ScheduleSpec;
import io.stoker.model.Service;
import io.stoker.model.ServiceEvent;
import io.stoker.model.ServiceStatus;
import io.stoker.model.WorkerExit;
import io.stoker.model.WorkerImage;
import io.stoker.model.Workload;
import io.stoker.server.history.HistoryReader;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Removes what only a job's user and operators may see: its command, its variables (which hold its
/// webhook URL), and failure messages, which may quote them or its log.
final class PrivateFields {

    private static final String HIDDEN = "(only its user and operators see this)";
    private static final Workload NO_COMMAND = new Workload.Exec(List.of(HIDDEN));
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}(\\.\\d{1,9})?");

    /// The beginnings of messages that quote nothing.
    private static final Pattern EXIT =
            Pattern.compile(
                    "(rank \\d+: )?(exit code \\d+|ended by signal \\w+ \\(exit code \\d+\\))");

    private static final Pattern LOST_NODE = Pattern.compile("node \\S+ (was lost: |is silent$)");

    private PrivateFields() {}

    static JobSpec hidden(JobSpec spec) {
        return spec.toBuilder()
                .workload(
                        spec.workload() instanceof Workload.Builtin own ? hidden(own) : NO_COMMAND)
                .environment(Collections.emptySortedMap())
                .build();
    }

    /// Durations and sizes stay; a plug-in's other parameters are its command.
    private static Workload hidden(Workload.Builtin builtin) {
        var parameters = new TreeMap<>(builtin.parameters());
        parameters.replaceAll((_, value) -> NUMBER.matcher(value).matches() ? value : HIDDEN);
        return new Workload.Builtin(builtin.executor(), parameters);
    }

    static JobImage hidden(JobImage job) {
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
                job.attempts().stream().map(PrivateFields::hidden).toList(),
                job.avoidNodes(),
                job.firstStartedAt(),
                job.finishedAt(),
                job.cause(),
                job.exitCode(),
                message(job.cause(), job.message()),
                job.account(),
                job.keptMillis(),
                job.claim(),
                job.tasks(),
                job.promise(),
                job.checkpoints(),
                job.retriesSince(),
                job.cost());
    }

    private static AttemptImage hidden(AttemptImage attempt) {
        return new AttemptImage(
                attempt.number(),
                attempt.epoch(),
                attempt.workers().stream().map(PrivateFields::hidden).toList(),
                attempt.placedAt(),
                attempt.startedAt(),
                attempt.endedAt(),
                attempt.cause(),
                message(attempt.cause(), attempt.message()),
                attempt.savedMillis(),
                attempt.keptMillis(),
                hidden(attempt.roster()));
    }

    private static Roster hidden(Roster roster) {
        return new Roster(
                roster.joiners(),
                roster.open().stream().map(PrivateFields::hidden).toList(),
                roster.closed().stream().map(PrivateFields::hidden).toList(),
                roster.waits(),
                roster.reportsJoins());
    }

    private static Replacement hidden(Replacement one) {
        return one.withReason(hidden(one.exit()).message());
    }

    static HistoryReader.Attempt hidden(HistoryReader.Attempt attempt) {
        Optional<Cause> cause =
                Arrays.stream(Cause.values())
                        .filter(one -> one.name().equals(attempt.cause()))
                        .findFirst();
        return new HistoryReader.Attempt(
                attempt.number(),
                attempt.workers(),
                attempt.placedAt(),
                attempt.startedAt(),
                attempt.endedAt(),
                attempt.cause(),
                message(cause, attempt.message()));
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
                        worker.leftAt());
    }

    private static WorkerExit hidden(WorkerExit exit) {
        return new WorkerExit(
                exit.code(), exit.cause(), message(Optional.of(exit.cause()), exit.message()));
    }

    static ScheduleSpec hidden(ScheduleSpec spec) {
        return new ScheduleSpec(
                spec.name(), spec.cron(), spec.overlap(), spec.paused(), hidden(spec.job()));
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
                        withoutDetail(status.rolloutError()),
                        status.replicas().stream()
                                .map(one ->
                                        one.in(one.phase(), one.sinceAt(), exitOnly(one.message())))
                                .toList(),
                        status.failures(),
                        status.retryAt(),
                        withoutDetail(status.lastError()),
                        status.startMillis(),
                        status.canary()),
                service.keptOwner());
    }

    private static ReplicaTemplate hidden(ReplicaTemplate template) {
        return template.withJob(hidden(template.job()));
    }

    static Event hidden(Event event) {
        return switch (event) {
            case Event.JobSubmitted e ->
                    new Event.JobSubmitted(e.jobId(), hidden(e.spec()), e.pausedUntil());
            case PodEvent.JobReshaped e ->
                    new PodEvent.JobReshaped(e.jobId(), hidden(e.spec()), e.queueBefore());
            case Event.WorkerExited e ->
                    new Event.WorkerExited(e.jobId(), e.epoch(), e.rank(), hidden(e.exit()));
            case Event.AttemptEnded e ->
                    new Event.AttemptEnded(
                            e.jobId(),
                            e.attempt(),
                            e.epoch(),
                            e.cause(),
                            message(Optional.of(e.cause()), e.message()));
            case Event.JobFinished e ->
                    new Event.JobFinished(
                            e.jobId(),
                            e.state(),
                            e.cause(),
                            e.exitCode(),
                            message(Optional.of(e.cause()), e.message()));
            case ReplacementRequested e ->
                    new ReplacementRequested(e.jobId(), e.epoch(), hidden(e.replacement()));
            case ReplacementPlaced e ->
                    new ReplacementPlaced(e.jobId(), e.epoch(), hidden(e.replacement()));
            case WorkerReplaced e ->
                    new WorkerReplaced(e.jobId(), e.epoch(), hidden(e.replacement()));
            case ReplacementCancelled e ->
                    new ReplacementCancelled(
                            e.jobId(), e.epoch(), hidden(e.replacement()), e.reason());
            case Event.ScheduleChanged e ->
                    new Event.ScheduleChanged(hidden(e.schedule()), e.nextAt(), e.by());
            case ServiceEvent.ServiceChanged e ->
                    new ServiceEvent.ServiceChanged(
                            hidden(e.service()), withoutDetail(e.summary()), e.by());
            case ServiceEvent.ReplicasAdded e ->
                    new ServiceEvent.ReplicasAdded(hidden(e.service()), e.jobIds(), e.avoidNodes());
            case ServiceEvent.LoadRecorded e ->
                    new ServiceEvent.LoadRecorded(hidden(e.service()), e.bin());
            case ServiceEvent.ServiceDeleted e ->
                    new ServiceEvent.ServiceDeleted(hidden(e.service()), e.by());
            default -> event;
        };
    }

    /// Messages that the controller writes itself, as for a preemption, are public.
    private static String message(Optional<Cause> cause, String message) {
        return switch (cause.orElse(Cause.USER_ERROR)) {
            case USER_ERROR, OUT_OF_MEMORY, HANG -> exitOnly(message);
            case NODE -> LOST_NODE.matcher(message).lookingAt() ? message : exitOnly(message);
            default -> message;
        };
    }

    private static String exitOnly(String message) {
        if (message.isEmpty()) {
            return message;
        }
        Matcher exit = EXIT.matcher(message);
        return exit.lookingAt() ? exit.group() : HIDDEN;
    }

    /// A service's messages quote those of its replicas after a colon.
    private static String withoutDetail(String text) {
        String[] parts = text.split(": ", 2);
        return parts.length == 1 ? text : parts[0] + ": " + exitOnly(parts[1]);
    }
}
