package io.stoker.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/// How a job takes the results of the jobs in its `inputs`. The state derives all but `none` and
/// `named` from its dependencies, which it strikes off as they are fulfilled.
///
/// @param none whether its dependencies give only the order
/// @param optional the inputs that need not have succeeded, and of which it gets what exists
/// @param byIndex the arrays of which a task gets the task with its own index
/// @param awaited the input for whose missing part it waits, 0 for none; -1 is the first of `named`
/// @param named the named results that it reads, by their keys
/// @param keyed the jobs in its `inputs` that have a key too
@RecordBuilder
public record InputRules(
        boolean none,
        List<Long> optional,
        List<Long> byIndex,
        long awaited,
        List<Named> named,
        List<Keyed> keyed) {

    public static final InputRules DEFAULT =
            new InputRules(false, List.of(), List.of(), 0, List.of(), List.of());

    /// Each takes a mount on the node.
    private static final int MAX_NAMED = 16;

    /// One entry of the job key `inputs`.
    public record Named(String key, VersionName version) {
        /// Stoker has variables of these names.
        private static final List<String> RESERVED = List.of("DIR", "DIRS", "PIECES");

        public Named {
            if (!key.matches("[A-Za-z][A-Za-z0-9_-]{0,62}")
                    || RESERVED.contains(key.toUpperCase(Locale.ROOT))) {
                throw new IllegalArgumentException(
                        "inputs: expected keys of 1 to 63 letters, digits, _ and -, other than dir, dirs and pieces, such as model, found '%.100s'"
                                .formatted(key));
            }
        }

        /// {@return the variable that holds its folder}
        public String variable() {
            return variableOf(key);
        }
    }

    /// An entry of the job key `inputs` that names a step of the job's workflow.
    ///
    /// @param place in the job's `inputs`
    public record Keyed(String key, int place) {
        public String variable() {
            return variableOf(key);
        }
    }

    private static String variableOf(String key) {
        return "STOKER_INPUT_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    public InputRules {
        named = List.copyOf(named);
        if (named.size() > MAX_NAMED) {
            throw new IllegalArgumentException(
                    "inputs: expected at most %d, found %d".formatted(MAX_NAMED, named.size()));
        }
        if (named.size() > 1
                && named.stream().map(Named::variable).distinct().count() < named.size()) {
            throw new IllegalArgumentException(
                    "inputs: two keys give the same variable; rename one");
        }
        optional = List.copyOf(optional);
        byIndex = List.copyOf(byIndex);
        keyed = List.copyOf(keyed);
    }

    public static InputRules of(JobSpec job) {
        return job.results().inputs();
    }

    /// {@return the job, with the rules that its present dependencies imply}
    public static JobSpec bound(JobSpec job) {
        var optional = new TreeSet<>(job.dependencies().endedJobs());
        var byIndex = new TreeSet<>(optional);
        for (DependencyRules.Condition one : job.dependencies().conditions()) {
            if (one.kind() == DependencyRules.Kind.AFTEROK
                    || one.kind() == DependencyRules.Kind.BEST
                    || one.kind() == DependencyRules.Kind.AFTERCORR) {
                optional.remove(one.jobId());
            }
            if (one.kind() != DependencyRules.Kind.AFTERCORR) {
                byIndex.remove(one.jobId());
            }
        }
        // A repeated job has inputs for which it does not wait.
        var fulfilled = new TreeSet<>(job.inputs());
        job.dependencies().endedJobs().forEach(fulfilled::remove);
        of(job).optional().stream().filter(fulfilled::contains).forEach(optional::add);
        of(job).byIndex().stream().filter(fulfilled::contains).forEach(byIndex::add);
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
