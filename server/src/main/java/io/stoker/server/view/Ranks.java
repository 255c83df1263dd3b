package io.stoker.server.view;

import io.stoker.model.AttemptImage;
import io.stoker.model.JobImage;
import io.stoker.model.Roster;
import io.stoker.model.WorkerImage;
import io.stoker.model.WorkerRetries;
import org.jspecify.annotations.Nullable;

/// The ranks of an attempt as users know them. The state numbers workers as members; under
/// `retries.scope: worker` a successor has a new member number and its predecessor's rank.
///
/// @param replaceable whether the job has that scope
public record Ranks(boolean replaceable, Roster roster) {
    private static final Ranks PLAIN = new Ranks(false, Roster.NONE);

    public static Ranks of(JobImage job, AttemptImage attempt) {
        return new Ranks(WorkerRetries.of(job.spec()).isPresent(), attempt.roster());
    }

    /// {@return the ranks of an attempt; member numbers when it is not kept any more}
    public static Ranks of(JobImage job, long epoch) {
        return job.attempts().stream()
                .filter(one -> one.epoch() == epoch)
                .findFirst()
                .map(one -> of(job, one))
                .orElse(PLAIN);
    }

    public static Ranks of(Views views, long jobId, long epoch) {
        return views.job(jobId).map(job -> of(job, epoch)).orElse(PLAIN);
    }

    public int rank(int member) {
        return roster.rankOf(member);
    }

    public int rank(WorkerImage worker) {
        return rank(worker.allocation().rank());
    }

    /// {@return the member number for a reply; null where workers are not replaced}
    public @Nullable Integer member(int member) {
        return replaceable ? member : null;
    }

    /// {@return such as `rank 0`, or `rank 0 (member 4)` where the two differ}
    public String name(int member) {
        return "rank " + rank(member) + (rank(member) == member ? "" : " (member " + member + ")");
    }
}
