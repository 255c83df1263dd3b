package io.stoker.kubernetes.object;

import io.stoker.control.state.Worker;

/// The worker that a pod is, as its annotations say.
public record Placement(long jobId, long epoch, int rank) {
    public static Placement of(Worker worker) {
        return new Placement(worker.job().id(), worker.attempt().epoch(), worker.rank());
    }

    /// {@return the name of the pod that Stoker makes for it} The time tells apart the jobs of two
    /// installations.
    public String podName(long submittedAt) {
        return "stoker-%d-%d-%d-%s".formatted(jobId, epoch, rank, Long.toString(submittedAt, 36));
    }
}
