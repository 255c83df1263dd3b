package io.stoker.model.feature;

import io.stoker.model.JobSpec;
import io.stoker.model.Workload;
import io.stoker.model.capacity.Realm;

/// Which jobs have outputs, and read those of others.
public final class JobInputs {

    private JobInputs() {}

    /// {@return the guess by which release 0.5.0 preferred the nodes of a job's inputs}
    public static boolean wasTakenToRead(JobSpec job) {
        return !job.inputs().isEmpty()
                && (!(job.workload() instanceof Workload.Script)
                        || !job.environment().containsKey("SLURM_SUBMIT_DIR")
                        || namesVariable(job));
    }

    private static boolean namesVariable(JobSpec job) {
        return switch (job.workload()) {
            case Workload.Script script -> namesVariable(script.text());
            case Workload.Exec exec -> exec.argv().stream().anyMatch(JobInputs::namesVariable);
            case Workload.Builtin _ -> false;
        };
    }

    private static boolean namesVariable(String text) {
        return text.contains("STOKER_INPUT_DIR");
    }

    /// {@return whether the job's workers have an output folder}
    public static boolean hasOutputs(JobSpec job) {
        return job.realm() == Realm.REAL && !(job.workload() instanceof Workload.Builtin);
    }
}
