package io.stoker.control.service;

import io.stoker.model.reason.LegacyCodes;

/// What a node's probes say about one replica.
///
/// @param dead whether its liveness probe has failed
/// @param message why a probe fails
/// @param host empty for a replica that listens at its node's address
public record ReplicaProbe(
        long jobId,
        long epoch,
        int port,
        boolean ready,
        boolean dead,
        String message,
        String host,
        boolean timedOut) {
    /// A probe from an agent before 0.3.0.
    public ReplicaProbe(
            long jobId, long epoch, int port, boolean ready, boolean dead, String message) {
        this(jobId, epoch, port, ready, dead, message, "", LegacyCodes.probeTimedOut(message));
    }
}
