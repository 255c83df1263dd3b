package io.stoker.model.reason;

/// Why a replica that has been ready gets no requests.
public enum ReplicaProblem {
    NONE,

    /// It passes its probe, but every gateway has ejected it.
    EJECTED,
    READINESS_FAILED,
    READINESS_TIMED_OUT,
    LIVENESS_FAILED,
    LIVENESS_TIMED_OUT;

    public static ReplicaProblem ofProbe(boolean liveness, boolean timedOut) {
        if (liveness) {
            return timedOut ? LIVENESS_TIMED_OUT : LIVENESS_FAILED;
        }
        return timedOut ? READINESS_TIMED_OUT : READINESS_FAILED;
    }

    public boolean isLiveness() {
        return this == LIVENESS_FAILED || this == LIVENESS_TIMED_OUT;
    }

    public boolean isTimeout() {
        return this == READINESS_TIMED_OUT || this == LIVENESS_TIMED_OUT;
    }
}
