package io.stoker.model.checkpoint;

import io.stoker.model.JobState;

/// Where a requeued job begins.
public enum ResumeChoice {
    /// At its checkpoint if it has not ended or has reached its time limit, and else at the start.
    DEFAULT,
    /// At its checkpoint, if it has one.
    RESUME,
    /// At the start.
    RESTART,
    /// As [#DEFAULT], but a failed job resumes too. Only for jobs that have ended.
    RESUME_FAILED;

    /// {@return whether a job in this state keeps its checkpoint}
    public boolean resumes(JobState state) {
        return this == RESUME
                || this != RESTART && (!state.terminal() || state == JobState.TIMED_OUT)
                || this == RESUME_FAILED && state == JobState.FAILED;
    }
}
