package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Where a job holds a feature.
///
/// @param names its reserved labels or variables; none for a component of [JobSpec]
/// @param hidden whether they are variables, which other users do not see
/// @param inEffect whether a job uses the feature, with a value that its reader understands
record Storage(List<String> names, boolean hidden, Predicate<JobSpec> inEffect) {
    static Storage field(Predicate<JobSpec> inEffect) {
        return new Storage(List.of(), false, inEffect);
    }

    static Storage label(String name, Predicate<JobSpec> valid) {
        return new Storage(
                List.of(name), false, job -> job.labels().containsKey(name) && valid.test(job));
    }

    static Storage label(String name) {
        return label(name, _ -> true);
    }

    static Storage variables(List<String> names, Predicate<JobSpec> inEffect) {
        return new Storage(names, true, inEffect);
    }

    static Storage variable(String name) {
        return variables(List.of(name), job -> job.environment().containsKey(name));
    }

    /// {@return a reserved name that the job sets without effect}
    Optional<String> ignored(JobSpec job) {
        for (String name : names) {
            if ((hidden ? job.environment() : job.labels()).containsKey(name)
                    && !inEffect.test(job)) {
                return Optional.of((hidden ? "env: " : "labels: ") + name);
            }
        }
        return Optional.empty();
    }
}
