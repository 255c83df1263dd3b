package io.stoker.spec.text;

import io.stoker.model.JobSpec;
import io.stoker.model.feature.Matrix;
import io.stoker.model.feature.RoleJobs;
import io.stoker.model.feature.ShellTexts;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The variables whose inherited values bash replaces. Those that every shell sets and exports,
/// such as `PWD`, are left out: jobs inherit them from their submitters.
public final class BashVariables {
    private static final Set<String> REPLACED =
            Set.of(
                    """
                    BASH BASHPID BASH_COMMAND BASH_EXECUTION_STRING BASH_MONOSECONDS BASH_SUBSHELL
                    BASH_VERSINFO BASH_VERSION COMP_WORDBREAKS EPOCHREALTIME EPOCHSECONDS HISTCMD IFS
                    LINENO OPTERR OPTIND PIPESTATUS PPID RANDOM SECONDS SRANDOM
                    """
                            .split("\\s+"));

    private BashVariables() {}

    /// {@return why a job is refused whose shell text would not get one of its variables}
    public static Optional<String> refusal(JobSpec job) {
        return RoleJobs.refusal(job, BashVariables::ofProgram);
    }

    private static Optional<String> ofProgram(JobSpec job) {
        if (!ShellTexts.anyWithoutInterpreter(job)) {
            return Optional.empty();
        }
        Stream<String> secrets =
                job.environment().keySet().stream()
                        .filter(name -> name.startsWith(JobSpec.SECRET))
                        .map(name -> name.substring(JobSpec.SECRET.length()));
        return refusal("env", job.environment().keySet().stream())
                .or(() -> refusal("env", job.privateVariables().names().stream()))
                .or(() -> refusal("secrets", secrets))
                .or(() ->
                        Matrix.of(job)
                                .flatMap(one -> refusal("matrix", one.axes().keySet().stream())));
    }

    private static Optional<String> refusal(String field, Stream<String> names) {
        return names.filter(REPLACED::contains)
                .findFirst()
                .map(name ->
                        "%s: bash would replace the value of %s with its own; rename the variable, or give `run` as a list"
                                .formatted(field, name));
    }
}
