package io.stoker.simulator.edge.experiment;

/// Learns how far a run is, about five times a second, on the run's thread.
@FunctionalInterface
public interface ProgressListener {

    /// Nobody watches.
    ProgressListener NONE = progress -> {};

    void progressed(Progress progress);

    /// {@return whether the run is to end now, with what there is by then} Asked after every step,
    /// so it must be cheap.
    default boolean endsNow() {
        return false;
    }
}
