package io.stoker.model.result;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.ResultRulesBuilder;
import io.stoker.model.pending.PendingReason;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// How a job takes the results of the jobs in its `inputs`. The state derives all but `none` from
/// its dependencies, which it strikes off as they are fulfilled.
///
/// @param none whether its dependencies give only the order
/// @param optional the inputs that need not have succeeded, and of which it gets what exists
/// @param byIndex the arrays of which a task gets the task with its own index
/// @param awaited the input for whose missing part it waits, 0 for none
@RecordBuilder
public record InputRules(boolean none, List<Long> optional, List<Long> byIndex, long awaited) {

    public static final InputRules DEFAULT = new InputRules(false, List.of(), List.of(), 0);

    /// A job waits, without GPUs, for a node that has a part of an input.
    public record Unavailable(long input) implements PendingReason.Further {
        @Override
        public String code() {
            return "InputUnavailable";
        }

        @Override
        public String message() {
            return "waits for a node that has a part of job %1$d's result; `stoker job %1$d` names it, and `stoker accept-partial %1$d` goes on without it"
                    .formatted(input);
        }
    }

    public InputRules {
        optional = List.copyOf(optional);
        byIndex = List.copyOf(byIndex);
    }

    public static InputRules of(JobSpec job) {
        return job.results().inputs();
    }

    public static Optional<PendingReason> waitReason(JobSpec job) {
        long awaited = of(job).awaited;
        return awaited == 0 ? Optional.empty() : Optional.of(new Unavailable(awaited));
    }

    /// {@return the job, with the rules that its present dependencies imply}
    public static JobSpec bound(JobSpec job) {
        var optional = new TreeSet<>(job.dependencies().endedJobs());
        var byIndex = new TreeSet<>(optional);
        for (DependencyRules.Condition one : job.dependencies().conditions()) {
            if (one.kind() == DependencyRules.Kind.AFTEROK
                    || one.kind() == DependencyRules.Kind.AFTERCORR) {
                optional.remove(one.jobId());
            }
            if (one.kind() != DependencyRules.Kind.AFTERCORR) {
                byIndex.remove(one.jobId());
            }
        }
        return InputRulesBuilder.builder(of(job))
                .optional(List.copyOf(optional))
                .byIndex(List.copyOf(byIndex))
                .build()
                .applyTo(job);
    }

    public InputRules withAwaited(long input) {
        return InputRulesBuilder.builder(this).awaited(input).build();
    }

    public JobSpec applyTo(JobSpec job) {
        return equals(of(job))
                ? job
                : job.withResults(ResultRulesBuilder.builder(job.results()).inputs(this).build());
    }
}
