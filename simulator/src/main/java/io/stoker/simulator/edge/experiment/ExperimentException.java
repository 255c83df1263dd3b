package io.stoker.simulator.edge.experiment;

import io.stoker.spec.document.Mark;

/// An experiment that cannot be run as it is written. The message names the place, what was found
/// and what would do.
public final class ExperimentException extends RuntimeException {
    private boolean clusterTooSmall;

    private static final long serialVersionUID = 1;

    public ExperimentException(String message) {
        super(message);
    }

    ExperimentException(Mark mark, String message) {
        super(mark.place() + ": " + message);
    }

    /// {@return whether the same experiment could run on a larger cluster}
    public boolean isClusterTooSmall() {
        return clusterTooSmall;
    }

    ExperimentException ofSmallCluster() {
        clusterTooSmall = true;
        return this;
    }
}
