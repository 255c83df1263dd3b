package io.stoker.model.feature;

import io.stoker.model.JobSpec;

/// Slurm's `--no-requeue`: a job that is preempted ends instead of waiting again.
public final class NoRequeue {
    public static final String VARIABLE = "STOKER_NO_REQUEUE";

    private NoRequeue() {}

    public static boolean of(JobSpec job) {
        return !job.environment().isEmpty() && job.environment().containsKey(VARIABLE);
    }
}
