package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import java.util.Optional;

/// A job's `setup`, stored as a variable so that other users do not see it.
public final class SetupCommand {
    public static final String VARIABLE = "STOKER_SETUP_COMMAND";

    private SetupCommand() {}

    /// {@return its shell text}
    public static Optional<String> of(JobSpec job) {
        return Optional.ofNullable(job.environment().get(VARIABLE))
                .filter(text -> !text.isBlank() && !(job.workload() instanceof Workload.Builtin));
    }
}
