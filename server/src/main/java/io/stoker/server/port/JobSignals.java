package io.stoker.server.port;

/// Tells the nodes of a job something about its processes. Nothing of it is in the journal, and it
/// is not repeated.
public interface JobSignals {

    /// What the nodes are told.
    sealed interface Notice {}

    /// Who gets a signal.
    enum Target {
        /// The tasks of one step.
        STEP,
        /// The tasks of all steps.
        ALL_STEPS,
        /// The batch script alone.
        BATCH,
        /// The script, what it started, and all tasks.
        FULL
    }

    /// Send a signal.
    ///
    /// @param step the step's number, for [Target#STEP]
    record Signal(int number, Target target, int step) implements Notice {}

    /// `scontrol` is about to requeue the job: its stop comes without the signal to save.
    record Requeue() implements Notice {}

    /// Tells every node that holds a worker of a job.
    ///
    /// @return whether the job has workers, and each of their agents is connected
    boolean tell(long jobId, Notice notice);
}
