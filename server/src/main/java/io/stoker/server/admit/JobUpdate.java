package io.stoker.server.admit;

import io.stoker.model.JobSpec;
import io.stoker.model.command.Command;
import io.stoker.model.command.JobChanges;
import io.stoker.model.feature.ReservedNames;
import io.stoker.model.image.JobImage;
import io.stoker.model.node.NodeSelector;
import io.stoker.server.http.QueueChoice;
import io.stoker.server.secret.PrivateNames;
import io.stoker.server.view.Views;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// What a command makes of a job that exists, and the command that makes something else of it.
record JobUpdate(long jobId, Command command) {

    /// {@return empty unless a user changes a job, or runs it again, with this command}
    static Optional<JobUpdate> of(Command command) {
        long id =
                switch (command) {
                    case Command.AmendJob c -> c.update().jobId();
                    case Command.UpdateJob c -> c.jobId();
                    case Command.SetPriority c -> c.jobId();
                    case Command.SetNodeSelector c -> c.jobId();
                    case Command.ScaleJob c -> c.jobId();
                    case Command.SetDependencies c -> c.jobId();
                    case Command.ReopenJob c -> c.jobId();
                    default -> 0;
                };
        return id == 0 ? Optional.empty() : Optional.of(new JobUpdate(id, command));
    }

    /// @throws IllegalArgumentException when the change does not fit the job
    JobSpec applyTo(JobSpec job) {
        return switch (command) {
            case Command.SetNodeSelector c -> NodeSelector.with(job, c.role(), c.selector());
            case Command.ScaleJob c -> c.workers() == 0 ? job : job.withWorkers(c.workers());
            case Command.SetDependencies c -> job.withDependencies(c.dependencies());
            case Command.ReopenJob _ when job.time().deadlineAt() > 0 ->
                    JobChanges.apply(job, new TreeMap<>(Map.of(JobChanges.DEADLINE_AT, "0")));
            default -> amendment().map(amend -> JobChanges.apply(job, amend)).orElse(job);
        };
    }

    /// {@return a question for each kind of task that the command reaches, and that an earlier
    /// update has made unlike its array}
    List<Question> aboutTasks(JobSpec array, Stream<JobImage> tasks) {
        var seen = new HashSet<>(List.of(ownValues(applyTo(array))));
        return tasks.filter(task -> task.state().terminal() == command instanceof Command.ReopenJob)
                .map(JobImage::spec)
                .filter(task -> seen.add(ownValues(applyTo(task))))
                .map(task ->
                        new Question(
                                Question.Action.UPDATE,
                                Question.Kind.JOB,
                                applyTo(task),
                                0,
                                Optional.of(task)))
                .toList();
    }

    private static List<Object> ownValues(JobSpec task) {
        return List.of(
                task.time().limitMillis(),
                task.priority(),
                task.workers(),
                task.worker(),
                NodeSelector.of(task),
                task.name());
    }

    /// {@return the command that gives `wanted`; empty when no command of this kind does}
    Optional<LongFunction<Command>> giving(JobSpec job, JobSpec wanted, Views views) {
        LongFunction<Command> commandAt =
                switch (command) {
                    case Command.SetNodeSelector c ->
                            at ->
                                    new Command.SetNodeSelector(
                                            at,
                                            jobId,
                                            c.role(),
                                            NodeSelector.of(wanted, c.role()),
                                            c.by());
                    case Command.ScaleJob c ->
                            at -> new Command.ScaleJob(at, jobId, wanted.workers(), c.by());
                    default ->
                            at ->
                                    amendment()
                                            .map(amend -> amended(at, amend, applyTo(job), wanted))
                                            .orElse(command);
                };
        var other = new JobUpdate(jobId, commandAt.apply(command.at()));
        if (!other.applyTo(job).equals(wanted)) {
            return Optional.empty();
        }
        return Optional.of(
                other.amendment()
                        .filter(_ -> !wanted.queue().equals(applyTo(job).queue()))
                        .map(amend ->
                                new QueueChoice(views, _ -> {})
                                        .update(job, amend.update(), amend.changes()))
                        .orElse(commandAt));
    }

    private Optional<Command.AmendJob> amendment() {
        return switch (command) {
            case Command.AmendJob c -> Optional.of(c);
            case Command.UpdateJob c -> Optional.of(new Command.AmendJob(c, new TreeMap<>()));
            case Command.SetPriority c -> {
                var update =
                        new Command.UpdateJob(
                                c.at(),
                                jobId,
                                OptionalLong.empty(),
                                OptionalInt.of(c.priority()),
                                Optional.empty(),
                                c.by());
                yield Optional.of(new Command.AmendJob(update, new TreeMap<>()));
            }
            default -> Optional.empty();
        };
    }

    private Command amended(long at, Command.AmendJob amend, JobSpec asked, JobSpec wanted) {
        Command.UpdateJob old = amend.update();
        long limit = wanted.time().limitMillis();
        var update =
                new Command.UpdateJob(
                        at,
                        jobId,
                        limit == asked.time().limitMillis()
                                ? old.limitMillis()
                                : OptionalLong.of(limit),
                        wanted.priority() == asked.priority()
                                ? old.priority()
                                : OptionalInt.of(wanted.priority()),
                        wanted.queue().equals(asked.queue())
                                ? old.queue()
                                : Optional.of(wanted.queue()),
                        old.by());
        var changes = new TreeMap<>(amend.changes());
        Map<String, String> before = fields(asked);
        Map<String, String> after = fields(wanted);
        Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .forEach(key -> changes.put(key, after.getOrDefault(key, "")));
        return changes.isEmpty() ? update : new Command.AmendJob(update, changes);
    }

    /// {@return the values by the keys of [JobChanges], without names that Stoker reserves, and
    /// without credentials, which an update would store in clear text}
    private static Map<String, String> fields(JobSpec job) {
        var fields = new TreeMap<String, String>();
        fields.put(JobChanges.NAME, job.name());
        fields.put(JobChanges.RESERVATION, job.reservation().orElse(""));
        fields.put(JobChanges.BEGIN_AT, Long.toString(job.time().beginAt()));
        fields.put(JobChanges.WORKERS, Integer.toString(job.workers()));
        fields.put(JobChanges.GPUS, Integer.toString(job.worker().gpus().count()));
        fields.put(JobChanges.CPU_MILLI, Long.toString(job.worker().cpuMilli()));
        fields.put(JobChanges.MEMORY_MIB, Long.toString(job.worker().memoryMib()));
        putUnreserved(fields, JobChanges.LABEL, job.labels());
        putUnreserved(fields, JobChanges.VARIABLE, job.environment());
        return fields;
    }

    private static void putUnreserved(
            Map<String, String> fields, String prefix, Map<String, String> values) {
        values.forEach((name, value) -> {
            ReservedNames.Setter setter =
                    ReservedNames.setter(name).orElse(ReservedNames.Setter.SUBMITTER);
            if (setter == ReservedNames.Setter.SUBMITTER
                    && !name.startsWith(JobSpec.SECRET)
                    && !(prefix.equals(JobChanges.VARIABLE)
                            && PrivateNames.looksLikeCredential(name, value))) {
                fields.put(prefix + name, value);
            }
        });
    }
}
