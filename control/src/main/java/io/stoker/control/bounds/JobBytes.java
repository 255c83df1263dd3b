package io.stoker.control.bounds;

import io.stoker.model.ArrayRules;
import io.stoker.model.FailureRules;
import io.stoker.model.JobSpec;
import io.stoker.model.Role;
import io.stoker.model.Workload;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.WorkerImage;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// Estimates of the heap that a job takes. Replicas decide by them, so a change needs a feature
/// level, and the wording of messages does not count.
public final class JobBytes {

    /// A job without its text and workers.
    public static final int JOB = 1_024;

    /// One worker of one attempt, in the state and in its view.
    public static final int WORKER = 256;

    private static final int MESSAGE = 256;
    private static final int ENTRY = 48;

    private JobBytes() {}

    /// {@return the bytes of a job that has not run; a task shares its array's text}
    public static long of(JobSpec job) {
        if (job.task().isPresent()) {
            return JOB;
        }
        long entries =
                job.dependencies().conditions().size()
                        + job.roles().size()
                        // A trial has a few rungs.
                        + (job.search().isPresent()
                                ? 4L * job.array().map(ArrayRules::count).orElse(0)
                                : 0)
                        + job.inputs().size()
                        + job.results().inputs().named().size() * 8L
                        + job.array().map(array -> array.ranges().size()).orElse(0);
        long programs = 0;
        for (Role.Program program : job.programs()) {
            programs +=
                    ENTRY
                            + program.run().map(JobBytes::of).orElse(0L)
                            + program.image().length()
                            + of(program.ports());
        }
        for (FailureRules.Rule rule : job.failures().rules()) {
            entries += 1 + rule.exitCodes().size();
        }
        return JOB
                + of(job.workload())
                + programs
                + of(job.environment())
                + of(job.privateVariables().encrypted())
                + of(job.labels())
                + of(job.setupKey().orElse(List.of()))
                + of(job.results().promised())
                + job.workingDirectory().orElse("").length()
                + job.output().file().length()
                + job.checkpoint().path().length()
                + ENTRY * entries;
    }

    public static long of(JobImage job) {
        // An array has up to three bits for each task, in the state and in its view.
        long sum =
                of(job.spec())
                        + job.spec().array().map(ArrayRules::count).orElse(0) * 6L / Byte.SIZE;
        for (AttemptImage attempt : job.attempts()) {
            sum += of(attempt);
        }
        return sum + (long) MESSAGE * job.checkpoints().heard().size();
    }

    public static long of(AttemptImage attempt) {
        long sum = (long) WORKER * (attempt.workers().size() + attempt.roster().closed().size());
        for (WorkerImage worker : attempt.workers()) {
            if (worker.exit().filter(exit -> !exit.message().isEmpty()).isPresent()) {
                sum += MESSAGE;
            }
        }
        return sum;
    }

    static long of(Workload workload) {
        return switch (workload) {
            case Workload.Exec exec -> of(exec.argv());
            case Workload.Script script -> script.text().length() + of(script.arguments());
            case Workload.Builtin builtin -> of(builtin.parameters());
        };
    }

    static long of(Map<?, ?> texts) {
        return texts.isEmpty() ? 0 : of(texts.keySet()) + of(texts.values());
    }

    private static long of(Collection<?> texts) {
        long sum = 0;
        for (Object text : texts) {
            sum += ENTRY + text.toString().length();
        }
        return sum;
    }
}
