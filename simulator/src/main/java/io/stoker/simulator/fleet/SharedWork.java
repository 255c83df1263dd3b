package io.stoker.simulator.fleet;

/// What the workers of one attempt have left to do together.
abstract sealed class SharedWork permits ElasticWork, PacedWork {

    /// Called for each worker whose end moved.
    interface Moved {
        void ends(SimulatedWorker worker, long at);
    }

    /// Workers of the attempt that live, running or not.
    int live;

    /// It got on as its job states for so long before its fleet took it over; something is left of
    /// it. For before any worker runs.
    ///
    /// @param workerMillis run time of all its workers together
    abstract void takeOver(long workerMillis);

    /// One of them does not live any more.
    void gone(long now, Moved moved) {
        live--;
    }

    /// {@return how long what is done would have taken as the job states it, ms}
    abstract long doneMillis(long now);

    /// {@return the part of it that an end without notice cannot take away, as far as the job's
    /// checkpoints hold it, ms}
    long writtenMillis(long now) {
        return doneMillis(now);
    }

    /// A node of the gang went down.
    void nodeLost(long now) {}

    /// A worker begins to run.
    abstract void runs(SimulatedWorker worker, boolean slow, long now, Moved moved);

    /// A worker does not run any more, if it did.
    abstract void stops(SimulatedWorker worker, boolean slow, long now, Moved moved);

    /// A running worker became slow, or fast again.
    abstract void changes(boolean slow, long now, Moved moved);
}
