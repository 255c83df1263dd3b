package io.stoker.control.decide;

import io.stoker.control.node.NodeSizing;
import io.stoker.control.node.TaskCores;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.warning.IneffectiveKeys;
import io.stoker.control.warning.MaintenanceWarning;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.CarriedJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.feature.PodJob;
import io.stoker.model.policy.PriorityClass;
import io.stoker.model.queue.InheritedSetting;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The checks of a new job that need the replicated state, for every way to submit one.
public final class JobAdmission {
    private interface Check {
        Optional<Rejection> refuses(ClusterState state, JobSpec job);
    }

    /// Whether this user may have such a job in this queue. Also asked of a schedule when it is
    /// stored, and of a job that changes its queue.
    private static final List<Check> QUEUE_CHECKS =
            List.of(
                    JobAdmission::unknownQueue,
                    QueueChecks::disabledUser,
                    QueueChecks::notMember,
                    QueueChecks::priorityTooHigh,
                    QueueChecks::timeTooLong);

    /// The first refusal is the answer, also in a replay: gate a new check on a feature level.
    private static final List<Check> CHECKS =
            List.of(
                    JobAdmission::duplicateTaskId,
                    JobAdmission::waitTextTooLong,
                    JobAdmission::queueRefuses,
                    QueueChecks::tooManyWaiting,
                    ReservationDecisions::refuses,
                    AllowedNodes::tooFew,
                    NodeSizing::sizeUnknown,
                    NamedResultDecisions::refuses,
                    DependencyDecisions::unknown);

    private JobAdmission() {}

    /// {@return why a job may not be submitted}
    static Optional<Rejection> refuses(ClusterState state, JobSpec job) {
        return refusesAtAnySize(state, job)
                .or(() -> Optional.ofNullable(GangSizes.tooLarge(state, 0, job)));
    }

    /// For a single job, which is recorded as rejected when it is only too large.
    static Optional<Rejection> refusesAtAnySize(ClusterState state, JobSpec job) {
        return firstRefusal(CHECKS, state, job);
    }

    /// {@return why a job may not get another spec} The queue's rules may be newer than the job, so
    /// they are asked only about what changes.
    static Optional<Rejection> refusesChange(ClusterState state, Job job, JobSpec spec) {
        JobSpec old = job.spec();
        var checks = new ArrayList<Check>(List.of(JobAdmission::waitTextTooLong));
        if (!spec.queue().equals(old.queue())) {
            checks.add(JobAdmission::queueRefuses);
            checks.add(QueueChecks::tooManyWaiting);
        }
        if (spec.priority() != old.priority()) {
            checks.add(QueueChecks::priorityTooHigh);
        }
        if (spec.time().limitMillis() != old.time().limitMillis()) {
            checks.add(QueueChecks::timeTooLong);
        }
        checks.add(ReservationDecisions::refuses);
        checks.add(AllowedNodes::tooFew);
        return firstRefusal(checks, state, spec)
                .or(() -> Optional.ofNullable(GangSizes.tooLarge(state, job.id(), spec)));
    }

    public static Optional<Rejection> queueRefuses(ClusterState state, JobSpec job) {
        return firstRefusal(QUEUE_CHECKS, state, job);
    }

    /// {@return why a job that was accepted once may not wait with this spec}
    static Optional<Rejection> refusesAgain(ClusterState state, JobSpec job) {
        return queueRefuses(state, job)
                .or(() -> ReservationDecisions.refuses(state, job))
                .or(() -> AllowedNodes.tooFew(state, job))
                .or(() -> Optional.ofNullable(GangSizes.tooLarge(state, 0, job)));
    }

    /// {@return the job as it is checked and submitted: with its queue's defaults, and sized for
    /// its nodes}
    public static JobSpec withDefaults(ClusterState state, JobSpec job) {
        return sized(state, job).job();
    }

    private static NodeSizing sized(ClusterState state, JobSpec job) {
        QueueAdmission rules = QueueChecks.rules(state, job);
        return TaskCores.sized(state, rules.withDefaults(withPower(state, job)), rules);
    }

    private static JobSpec withPower(ClusterState state, JobSpec job) {
        QueueSpec queue =
                JobQueues.source(InheritedSetting.POWER, job, state.queues()::get).orElse(null);
        if (queue == null || job.workload().standsForPods()) {
            return job;
        }
        UnaryOperator<WorkerRequest> filled =
                worker ->
                        worker.powerWatts() > 0
                                        || worker.gpus().count() == 0
                                        || worker.gpus().fractional()
                                        || worker.gpus().wantsMig()
                                ? worker
                                : worker.withPowerWatts(queue.powerWatts());
        return job.toBuilder()
                .worker(filled.apply(job.worker()))
                .roles(
                        job.roles().stream()
                                .map(role ->
                                        new Role(
                                                role.name(),
                                                role.workers(),
                                                filled.apply(role.worker())))
                                .toList())
                .build();
    }

    private static Optional<Rejection> firstRefusal(
            List<Check> checks, ClusterState state, JobSpec job) {
        for (Check check : checks) {
            Optional<Rejection> refusal = check.refuses(state, job);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    /// {@return what the submitter should know if this command is accepted}
    public static List<String> warnings(ClusterState state, Command command) {
        var warnings = new ArrayList<String>();
        for (JobSpec job : CarriedJobs.of(command)) {
            // The cluster may have changed by the time that a schedule is due.
            if (command instanceof Command.PutSchedule) {
                refuses(state, withDefaults(state, job))
                        .map(why -> "a run would be refused now: " + why.message())
                        .ifPresent(warnings::add);
            }
            warnings.addAll(
                    QueueChecks.warnings(
                            state, job, command instanceof ServiceCommand, command.at()));
            NodeSizing sized = sized(state, job);
            Optional.of(sized.warning()).filter(text -> !text.isEmpty()).ifPresent(warnings::add);
            AllowedNodes.unsupported(state, job).ifPresent(warnings::add);
            if (!(command instanceof Command.PutSchedule) && !state.reservations().isEmpty()) {
                MaintenanceWarning.of(state, withDefaults(state, job), command.at())
                        .ifPresent(warnings::add);
            }
            AllowedNodes.ignoredInPods(state, job).ifPresent(warnings::add);
            PromiseDecisions.notPromised(job, command instanceof Command.SubmitWorkflow)
                    .ifPresent(warnings::add);
            warnings.addAll(
                    IneffectiveKeys.of(
                            state,
                            sized.job(),
                            defaultPriority(state, job, command),
                            command.at()));
        }
        return warnings;
    }

    private static int defaultPriority(ClusterState state, JobSpec job, Command command) {
        QueueAdmission rules = QueueChecks.rules(state, job);
        return command instanceof ServiceCommand
                ? rules.capped(PriorityClass.HIGH.priority())
                : rules.usualPriority();
    }

    private static Optional<Rejection> duplicateTaskId(ClusterState state, JobSpec job) {
        return job.externalId()
                .map(state.externalIds()::get)
                .map(taken -> new Rejection.DuplicateTaskId(job.externalId().orElseThrow(), taken));
    }

    private static Optional<Rejection> waitTextTooLong(ClusterState state, JobSpec job) {
        return PodJob.waitReason(job)
                .map(reason -> reason.message().length())
                .filter(length -> length > PodJob.MAX_WAITS_LENGTH)
                .map(length ->
                        new Rejection.NotAdmitted(
                                "%s: expected at most %d characters, found %d; shorten it"
                                        .formatted(PodJob.WAITS, PodJob.MAX_WAITS_LENGTH, length)));
    }

    private static Optional<Rejection> unknownQueue(ClusterState state, JobSpec job) {
        for (String queue : JobQueues.of(job)) {
            if (!state.queues().containsKey(queue)) {
                return Optional.of(new Rejection.UnknownQueue(queue));
            }
        }
        return Optional.empty();
    }
}
