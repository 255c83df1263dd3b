package io.stoker.model;

import java.util.List;

/// What the leader last observed and decided about a service's replicas.
///
/// @param target the revision that new replicas run; an older one after a failed rollout
/// @param stable the newest revision whose rollout was completed, 0 for none
/// @param rolloutError why the newest rollout was stopped, empty when it was not
/// @param failures replicas that failed in a row
/// @param retryAt no replica is added before this time
/// @param lastError why the last replica failed, empty once replicas stay up
/// @param startMillis moving average of the time from a replica's placement until it is ready, 0
///   before the first
public record ServiceStatus(
        int target,
        int stable,
        String rolloutError,
        List<Replica> replicas,
        int failures,
        long retryAt,
        String lastError,
        long startMillis) {

    /// Of a service without replicas.
    public static final ServiceStatus NEW = new ServiceStatus(1, 0, "", List.of(), 0, 0, "", 0);

    /// One replica.
    ///
    /// @param epoch of the job's attempt that the phase is about, 0 while it waits
    /// @param nodeId of the worker that serves, -1 while it waits
    /// @param address `HOST:PORT`, empty until its node has reported it
    /// @param sinceAt when it entered the phase
    /// @param message why its probe fails, or why it was stopped
    public record Replica(
            long jobId,
            int revision,
            Phase phase,
            long epoch,
            int nodeId,
            String address,
            long sinceAt,
            String message) {

        /// {@return a replica that waits for a place}
        public static Replica pending(long jobId, int revision, long at) {
            return new Replica(jobId, revision, Phase.PENDING, 0, -1, "", at, "");
        }

        public Replica in(Phase next, long at, String why) {
            return new Replica(
                    jobId,
                    revision,
                    next,
                    epoch,
                    nodeId,
                    address,
                    next == phase ? sinceAt : at,
                    why);
        }
    }

    /// Where a replica stands. Only a ready one gets requests.
    public enum Phase {
        PENDING,
        /// It has a place, and has not been ready there yet.
        STARTING,
        READY,
        /// It was ready, and its readiness probe fails now.
        UNREADY,
        /// Its job has ended, and its workers finish their requests or stop.
        DRAINING
    }

    public ServiceStatus {
        replicas = List.copyOf(replicas);
    }

    public int count(Phase phase) {
        return (int) replicas.stream().filter(one -> one.phase() == phase).count();
    }

    public ServiceStatus withReplicas(List<Replica> value) {
        return new ServiceStatus(
                target, stable, rolloutError, value, failures, retryAt, lastError, startMillis);
    }

    /// {@return the status at the start of a rollout}
    public ServiceStatus rollingTo(int revision) {
        return new ServiceStatus(revision, stable, "", replicas, 0, 0, "", startMillis);
    }

    /// {@return the status after one more failure: the first is replaced at once, further ones
    /// after 1 s, doubling up to 5 minutes}
    public ServiceStatus failed(long at, String why) {
        long pauseMillis =
                failures == 0 ? 0 : Math.min(300_000, 1_000L << Math.min(failures - 1, 10));
        return new ServiceStatus(
                target,
                stable,
                rolloutError,
                replicas,
                failures + 1,
                at + pauseMillis,
                why,
                startMillis);
    }
}
