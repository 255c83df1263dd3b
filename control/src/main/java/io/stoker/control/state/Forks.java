package io.stoker.control.state;

import io.stoker.scheduler.job.PendingJob;
import java.util.Optional;
import java.util.function.Supplier;

/// Changes that no event stands for. They are for copies of the state, never for a replica's.
public final class Forks {
    private Forks() {}

    /// Lets no node be lost for silence: nodes send no heartbeats to a fork.
    public static void dropLeases(ClusterState fork) {
        for (Node node : fork.nodes()) {
            node.spec = node.spec.withLease(0);
        }
    }

    /// {@return the result of `action` while `job` waits in place of the job with its number}
    public static <T> T withWaiting(ClusterState fork, PendingJob job, Supplier<T> action) {
        // The waiting tasks of an array are one entry of the queue.
        Job array =
                fork.jobs.get(job.jobId()) == null ? ArrayEvolver.arrayOf(fork, job.jobId()) : null;
        Optional<PendingJob> before = fork.pending.job(job.jobId());
        boolean waited = fork.pending.remove(array == null ? job.jobId() : array.id);
        fork.pending.add(job);
        T result = action.get();
        fork.pending.remove(job.jobId());
        if (waited && array != null) {
            fork.enqueue(array);
        } else if (waited) {
            before.ifPresent(fork.pending::add);
        }
        return result;
    }
}
