package io.stoker.spec.jobfile;

import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.FileProblem;
import io.stoker.spec.document.Format;
import io.stoker.spec.document.MalformedException;
import io.stoker.spec.document.SubmitterClock;
import io.stoker.spec.document.Tree;
import io.stoker.spec.document.Trees;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Reads job files.
///
/// ```
/// switch (JobFile.parse(text, Format.YAML, new JobFile.Defaults(now, "ana"))) {
///     case JobFile.Accepted accepted -> submit(accepted.spec());
///     case JobFile.Refused refused -> refused.problems().forEach(p -> print(p.line()));
/// }
/// ```
public final class JobFile {

    private JobFile() {}

    /// What a file says.
    public sealed interface Result {}

    /// A job that may be submitted.
    ///
    /// @param schedule when it recurs, empty for a job that runs once
    public record Accepted(JobSpec spec, Optional<ScheduleSpec> schedule) implements Result {}

    /// Everything that is wrong, in the order of the file's fields; never empty.
    public record Refused(List<FileProblem> problems) implements Result {
        public Refused {
            problems = List.copyOf(problems);
        }
    }

    /// What a file may leave out.
    ///
    /// @param now epoch milliseconds that relative deadlines and begin times count from
    /// @param user who submits when the file names nobody
    /// @param jobNamed the number of the job with a task_id, for `dependencies`
    /// @param gpuTypes those of the cluster; only asked for when the file names a type
    /// @param gpus those of the cluster's nodes; only asked for when the file names more than a
    ///   count
    /// @param zone the submitter's, for times that name none
    public record Defaults(
            long now,
            String user,
            Function<String, OptionalLong> jobNamed,
            Supplier<Collection<String>> gpuTypes,
            Supplier<Stream<GpuSpec>> gpus,
            UnaryOperator<String> queueOfUser,
            Function<String, QueueAdmission> admission,
            Supplier<Stream<NodeSpec>> nodes,
            Supplier<Optional<ZoneId>> zone) {

        /// Defaults where nothing is known of the cluster.
        public Defaults(long now, String user) {
            this(
                    now,
                    user,
                    _ -> OptionalLong.empty(),
                    List::of,
                    Stream::empty,
                    _ -> JobSpec.DEFAULT_QUEUE,
                    _ -> QueueAdmission.OPEN,
                    Stream::empty,
                    () -> Optional.of(ZoneOffset.UTC));
        }

        public Defaults withJobs(Function<String, OptionalLong> named) {
            return new Defaults(
                    now, user, named, gpuTypes, gpus, queueOfUser, admission, nodes, zone);
        }

        public Defaults withZone(Supplier<Optional<ZoneId>> submitters) {
            return new Defaults(
                    now, user, jobNamed, gpuTypes, gpus, queueOfUser, admission, nodes, submitters);
        }

        SubmitterClock clock() {
            return new SubmitterClock(now, zone);
        }

        /// {@return the job with its user's queue, and that queue's priority, where the file names
        /// none}
        public JobSpec queued(Fields fields, JobSpec job) {
            JobSpec queued =
                    fields.has("queue") ? job : job.withQueue(queueOfUser.apply(job.user()));
            QueueAdmission rules = admission.apply(queued.queue());
            return fields.has("priority")
                    ? queued
                    : queued.withPriority(rules.capped(rules.priority().orElse(job.priority())));
        }
    }

    /// {@return the job, or what is wrong with the file}
    public static Result parse(String text, Format format, Defaults defaults) {
        try {
            return parse(Trees.read(text, format), defaults);
        } catch (MalformedException malformed) {
            return new Refused(List.of(malformed.problem()));
        }
    }

    /// {@return the priority under the name: a class word or a whole number, normal when it is
    /// absent}
    public static int priority(Fields fields, String name) {
        return JobDecoder.priority(fields, name);
    }

    /// {@return what the key `dependencies` says, nothing to wait for when it is absent or empty}
    ///
    /// @param jobNamed the number of the job with a task_id
    public static DependencyRules dependencies(
            Fields fields, Function<String, OptionalLong> jobNamed) {
        return DependencyFields.read(fields, jobNamed);
    }

    /// {@return the key `nodeSelector` of a request that changes a job; empty for any node}
    public static String nodeSelector(Fields fields) {
        if (!fields.has("nodeSelector")) {
            fields.missing(
                    "nodeSelector", "expected a selector such as zone=a, or \"\" for any node");
        }
        return SelectorField.text(fields, "", NodeSelector.MAX_SET_LENGTH);
    }

    /// {@return the job that a tree describes, with defaults in the place of what is wrong}
    public static Accepted read(Tree tree, Defaults defaults, List<FileProblem> problems) {
        return JobDecoder.decode(tree, defaults, problems);
    }

    /// {@return the job that a tree describes, or what is wrong with it}
    public static Result parse(Tree tree, Defaults defaults) {
        List<FileProblem> problems = new ArrayList<>();
        Accepted accepted = read(tree, defaults, problems);
        return problems.isEmpty() ? accepted : new Refused(problems);
    }

    /// {@return the job that a map in another file describes; its problems are the map's}
    public static Accepted read(Fields fields, Defaults defaults) {
        return JobDecoder.decode(fields, defaults);
    }
}
