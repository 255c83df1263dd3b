package io.stoker.server.access;

import io.stoker.model.JobSpec;
import io.stoker.model.command.ChangeSettings;
import io.stoker.model.command.Command;
import io.stoker.model.command.JobChanges;
import io.stoker.model.command.ServiceCommand;
import io.stoker.model.feature.AutomaticHold;
import io.stoker.model.feature.OperatorSetting;
import io.stoker.model.image.JobImage;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.queue.JobQueues;
import io.stoker.model.schedule.ScheduleImage;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.service.ScalingRules;
import io.stoker.model.service.Service;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Keeps the owner of a job, schedule or service from undoing what an operator did to it.
record OperatorDecisions(Views views) {

    /// @throws NotAllowedException when only an operator may give this command
    void requireKept(Command command) {
        switch (command) {
            case Command.ReleaseJob c -> withTasks(c.jobId()).forEach(this::release);
            case Command.SetPriority c -> priority(c.jobId(), c.priority());
            case Command.UpdateJob c -> {
                c.priority().ifPresent(priority -> priority(c.jobId(), priority));
                c.queue()
                        .ifPresent(queue ->
                                refuse(
                                        c.jobId(),
                                        OperatorSetting.QUEUE,
                                        job -> !job.queue().equals(queue),
                                        "move it"));
            }
            case Command.AmendJob c -> amendment(c);
            case Command.ScaleJob c ->
                    refuse(
                            c.jobId(),
                            OperatorSetting.WORKERS,
                            job -> grows(job, c.workers()),
                            "scale it up");
            case Command.SetNodeSelector c ->
                    refuse(c.jobId(), OperatorSetting.NODES, _ -> true, "change its node selector");
            case Command.SetDependencies c ->
                    refuse(
                            c.jobId(),
                            OperatorSetting.DEPENDENCIES,
                            _ -> true,
                            "change its dependencies");
            case Command.PutSchedule c -> schedule(c.schedule());
            case ChangeSettings c when c.kind() == ChangeSettings.Kind.SERVICE ->
                    views.service(c.name()).ifPresent(known -> scale(known.spec().scaling(), c));
            case ServiceCommand.ScaleService c -> replicas(c.name(), c.min(), c.max());
            case ServiceCommand.PutService c ->
                    replicas(c.name(), c.spec().scaling().min(), c.spec().scaling().max());
            default -> {}
        }
    }

    private void amendment(Command.AmendJob c) {
        long id = c.update().jobId();
        refuse(
                id,
                OperatorSetting.QUEUE,
                job ->
                        Stream.of(JobQueues.PARTITION, JobQueues.QOS)
                                .anyMatch(
                                        label -> c.changes().containsKey(JobChanges.LABEL + label)),
                "move it");
        refuse(
                id,
                OperatorSetting.NODES,
                _ -> c.changes().containsKey(JobChanges.LABEL + NodeSelector.LABEL),
                "change its node selector");
    }

    boolean raisesLimit(Command.UpdateJob c) {
        long after = c.limitMillis().orElseThrow();
        return withTasks(c.jobId()).stream()
                .mapToLong(job -> job.spec().time().limitMillis())
                .anyMatch(before -> before > 0 && (after == 0 || after > before));
    }

    /// A change to an array reaches its unfinished tasks.
    private List<JobImage> withTasks(long id) {
        return views.job(id).stream()
                .flatMap(job ->
                        Stream.concat(
                                Stream.of(job),
                                views.tasksOf(job).filter(task -> !task.state().terminal())))
                .toList();
    }

    private void release(JobImage job) {
        // An operator's hold of an array does not reach a task that runs at that time.
        if (AutomaticHold.is(job.heldBy(), views.featureLevel())) {
            job.spec().task().flatMap(task -> views.job(task.arrayId())).ifPresent(this::release);
        }
        if (!AutomaticHold.ownerMayRelease(job.heldBy(), job.spec().user(), views.featureLevel())) {
            throw new NotAllowedException(
                    "job %d is held by %s; only operators release it"
                            .formatted(job.id(), job.heldBy()));
        }
    }

    private void priority(long id, int priority) {
        refuse(
                id,
                OperatorSetting.PRIORITY,
                job -> priority > job.priority(),
                "raise its priority");
    }

    /// 0 leaves the size to the scheduler.
    private static boolean grows(JobSpec job, int workers) {
        int wanted = job.elastic().wantedWorkers();
        return wanted > 0 && (workers == 0 || workers > wanted);
    }

    private void refuse(
            long id, OperatorSetting setting, Predicate<JobSpec> undoes, String change) {
        for (JobImage job : withTasks(id)) {
            if (setting.isOn(job.spec()) && undoes.test(job.spec())) {
                throw new NotAllowedException(
                        "an operator has changed job %d; only operators %s"
                                .formatted(job.id(), change));
            }
        }
    }

    private void schedule(ScheduleSpec wanted) {
        for (ScheduleImage known : views.schedules()) {
            if (known.spec().name().equals(wanted.name())
                    && !known.pausedBy().isEmpty()
                    && !wanted.paused()) {
                throw new NotAllowedException(
                        "schedule %s was paused by %s; only operators resume it"
                                .formatted(wanted.name(), known.pausedBy()));
            }
        }
    }

    private void replicas(String name, int min, int max) {
        if (views.service(name).orElse(null) instanceof Service known
                && known.exceedsOperatorBounds(min, max)) {
            ScalingRules bounds = known.spec().scaling();
            throw new NotAllowedException(
                    "replicas: %s scaled service %s down to %d to %d, found %d to %d; only operators scale it up"
                            .formatted(
                                    known.scaledDownBy(),
                                    name,
                                    bounds.min(),
                                    bounds.max(),
                                    min,
                                    max));
        }
    }

    private void scale(ScalingRules known, ChangeSettings c) {
        replicas(c.name(), (int) c.number("min", known.min()), (int) c.number("max", known.max()));
    }
}
