package io.stoker.server.shell;

import io.stoker.model.AttemptImage;
import io.stoker.model.Checkpoints;
import io.stoker.model.JobImage;
import io.stoker.protocol.proto.KeptCheckpoint;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/// How far a node is believed when it says that it keeps a checkpoint. A job loads what it goes on
/// from, so who can name that can run code as the job. Safe for use by several threads.
final class CheckpointOrigins {

    /// Of one worker; a copy may be told of when its node has newer ones only, or is gone.
    private static final int MOST_REMEMBERED = 32;

    /// What speaks for a checkpoint.
    enum Credit {
        /// A node that ran its attempt has told this controller of it.
        VOUCHED,
        /// It may have been copied under an earlier leader. The journal knows that the job saved so
        /// far, but not what.
        HEARSAY,
        /// Nothing.
        NONE
    }

    private record Worker(long jobId, int rank) {}

    private final Views views;
    private final Map<Worker, SequencedSet<KeptCheckpoint>> vouched = new HashMap<>();
    private volatile long leadBeganAt = Long.MAX_VALUE;

    CheckpointOrigins(Views views) {
        this.views = views;
    }

    /// This controller has heard all that attempts save which are placed later.
    void leadBegins(long at) {
        leadBeganAt = at;
    }

    /// {@return what speaks for a checkpoint that this node names}
    synchronized Credit hear(int nodeId, KeptCheckpoint kept) {
        Optional<JobImage> job = views.job(kept.getJobId());
        if (job.isEmpty()
                || job.get().attempts().isEmpty()
                || !job.get().spec().checkpoint().path().isEmpty()) {
            return Credit.NONE;
        }
        Optional<AttemptImage> attempt =
                job.get().attempts().stream()
                        .filter(one -> one.epoch() == kept.getEpoch())
                        .findFirst();
        boolean own = attempt.filter(one -> ranOn(one, kept.getRank(), nodeId)).isPresent();
        if (kept.getId().isEmpty()) {
            return own ? Credit.VOUCHED : Credit.NONE;
        }
        Worker worker = new Worker(kept.getJobId(), kept.getRank());
        SequencedSet<KeptCheckpoint> known = vouched.getOrDefault(worker, new LinkedHashSet<>());
        if (own || known.contains(kept)) {
            known.addLast(kept);
            if (known.size() > MOST_REMEMBERED) {
                known.removeFirst();
            }
            vouched.put(worker, known);
            return Credit.VOUCHED;
        }
        // Only the newest attempts of a job are kept.
        boolean earlier =
                attempt.map(one -> one.placedAt() <= leadBeganAt)
                        .orElseGet(() -> forgotten(job.get(), kept.getEpoch()));
        return earlier && journalled(job.get().checkpoints(), kept) ? Credit.HEARSAY : Credit.NONE;
    }

    private static boolean ranOn(AttemptImage attempt, int rank, int nodeId) {
        return rank >= 0
                && rank < attempt.workers().size()
                && attempt.workers().get(rank).allocation().nodeId() == nodeId;
    }

    private boolean forgotten(JobImage job, long epoch) {
        AttemptImage oldest = job.attempts().getFirst();
        return oldest.number() > 1 && epoch < oldest.epoch() && job.submittedAt() <= leadBeganAt;
    }

    /// An older one too: the copy of the newest may not have been made in time.
    private static boolean journalled(Checkpoints saved, KeptCheckpoint kept) {
        return saved.newest()
                .filter(newest ->
                        kept.getEpoch() < newest.epoch()
                                || (kept.getEpoch() == newest.epoch()
                                        && kept.getStep() <= newest.step()))
                .isPresent();
    }

    /// Forgets the jobs that are over.
    synchronized void tidy() {
        vouched.keySet()
                .removeIf(worker ->
                        views.job(worker.jobId()).map(job -> job.state().terminal()).orElse(true));
    }
}
