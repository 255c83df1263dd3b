package io.stoker.simulator.fleet;

import io.stoker.model.CheckpointRules;
import java.util.Optional;
import java.util.TreeMap;

/// What jobs have saved on the storage that all nodes share: the run time that a next attempt need
/// not repeat, by the fleet's own clock. What a gang has saved is what its slowest worker has. A
/// job is forgotten when one of its workers ends by itself.
final class Checkpoints {

    /// @param epoch the newest attempt that left something
    /// @param beforeMillis what it had when it began
    /// @param millis what is saved after it
    private record Saved(long epoch, long beforeMillis, long millis) {}

    private final TreeMap<Long, Saved> byJob = new TreeMap<>();

    /// A checkpoint that the leader asked for.
    ///
    /// @param workMillis the work of its attempt that it holds
    /// @param begunAt when saving began, epoch ms
    record Requested(long epoch, long workMillis, long begunAt) {}

    /// By job: the one that is being written, and the newest whole one.
    private final TreeMap<Long, Requested> writing = new TreeMap<>();

    private final TreeMap<Long, Requested> written = new TreeMap<>();

    /// {@return whether saving begins; false when the gang is saving already}
    boolean begin(long jobId, Requested checkpoint) {
        return writing.putIfAbsent(jobId, checkpoint) == null;
    }

    /// {@return the checkpoint that is now whole; empty when a worker left while it was written}
    Optional<Requested> finish(long jobId) {
        Optional<Requested> whole = Optional.ofNullable(writing.remove(jobId));
        whole.ifPresent(one -> written.put(jobId, one));
        return whole;
    }

    /// The checkpoint that is being written, if any, will not be whole.
    void abandon(long jobId) {
        writing.remove(jobId);
    }

    /// {@return run time that this attempt need not repeat, ms}
    long keptMillis(long jobId, long epoch) {
        if (byJob.isEmpty()) {
            return 0;
        }
        Saved saved = byJob.get(jobId);
        if (saved == null) {
            return 0;
        }
        return saved.epoch() == epoch ? saved.beforeMillis() : saved.millis();
    }

    /// A job that this fleet takes over has saved so much before.
    void takeOver(long jobId, long millis) {
        if (millis > 0) {
            byJob.put(jobId, new Saved(0, 0, millis));
        }
    }

    /// A worker was told to stop, or is gone.
    ///
    /// @param keptMillis what its attempt began with
    /// @param ranMillis how long it ran, as long as its work would take on a sound GPU
    /// @param told whether it had time to save
    /// @param forAll whether what it ran is what all of its gang did together
    void left(
            long jobId,
            long epoch,
            CheckpointRules rules,
            long keptMillis,
            long ranMillis,
            boolean told,
            boolean forAll) {
        if (!rules.resumes()) {
            return;
        }
        writing.remove(jobId);
        Requested requested = written.get(jobId);
        // A run of 0 ms means that its checkpoints went with a node.
        long onRequest =
                requested != null && requested.epoch() == epoch && ranMillis > 0
                        ? requested.workMillis()
                        : 0;
        long millis =
                keptMillis + Math.max(onRequest, rules.savedMillis(keptMillis, ranMillis, told));
        Saved own = new Saved(epoch, keptMillis, millis);
        Saved was = byJob.get(jobId);
        boolean slower = was != null && was.epoch() == epoch && was.millis() < millis && !forAll;
        if (was == null || was.epoch() <= epoch && !slower) {
            byJob.put(jobId, own);
        }
    }

    /// A job is over.
    void forget(long jobId) {
        if (!writing.isEmpty() || !written.isEmpty()) {
            writing.remove(jobId);
            written.remove(jobId);
        }
        if (!byJob.isEmpty()) {
            byJob.remove(jobId);
        }
    }
}
