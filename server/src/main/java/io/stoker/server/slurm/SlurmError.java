package io.stoker.server.slurm;

import io.stoker.spec.slurm.SlurmText;

/// A failure in Slurm's own words, which programs compare.
final class SlurmError extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final int code;

    SlurmError(String message) {
        this(message, 1);
    }

    /// @param code the exit code; `scancel` exits with the low byte of Slurm's error number
    SlurmError(String message, int code) {
        super(message);
        this.code = code;
    }

    static SlurmError denied() {
        return new SlurmError(SlurmText.DENIED, 210);
    }

    static SlurmError unknownJob() {
        return new SlurmError("Invalid job id specified", 225);
    }

    static SlurmError ended() {
        return new SlurmError("Job/step already completing or completed", 229);
    }

    static SlurmError notLoaded() {
        return new SlurmError("slurm_load_jobs error: Invalid job id specified");
    }

    int code() {
        return code;
    }
}
