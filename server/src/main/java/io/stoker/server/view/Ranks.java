package io.stoker.server.view;

import io.stoker.model.Cause;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.Roster;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.reason.ReasonText;
import io.stoker.model.worker.WorkerState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The ranks of an attempt as users know them. The state numbers workers as members; under
/// `retries.scope: worker` a successor has a new member number and its predecessor's rank.
///
/// @param replaceable whether the job has that scope
public record Ranks(boolean replaceable, Roster roster, List<WorkerImage> workers) {
    private static final Ranks PLAIN = new Ranks(false, Roster.NONE, List.of());

    public static Ranks of(JobImage job, AttemptImage attempt) {
        return new Ranks(
                WorkerRetries.ofJobOrRoles(job.spec()).isPresent(), attempt.roster(), attempt.workers());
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

    /// {@return for each rank in order its worker, or the last one if it is vacant} During a move
    /// that is the old worker.
    public List<WorkerImage> current() {
        if (!replaceable) {
            return workers;
        }
        var byRank = new TreeMap<Integer, WorkerImage>();
        for (WorkerImage worker : workers) {
            if (worker.state() != WorkerState.SPARE) {
                byRank.merge(rank(worker), worker, (old, next) -> old.member() ? old : next);
            }
        }
        return List.copyOf(byRank.values());
    }

    /// {@return the worker that `3` names by its rank, or `m3` by its member number}
    public Optional<WorkerImage> find(String name) {
        return name.startsWith("m")
                ? workers.stream()
                        .filter(one -> name.equals("m" + one.allocation().rank()))
                        .findFirst()
                : current().stream()
                        .filter(one -> name.equals(Integer.toString(rank(one))))
                        .findFirst();
    }

    /// {@return whether the gang went on without a member, whose reports no longer count}
    public boolean removed(int member) {
        return replaceable
                && member >= 0
                && member < workers.size()
                && !workers.get(member).member();
    }

    /// {@return the workers whose nodes count as the job's}
    public List<WorkerImage> placed() {
        return replaceable
                ? workers.stream()
                        .filter(WorkerImage::member)
                        .sorted(Comparator.comparingInt(this::rank))
                        .toList()
                : workers;
    }

    /// {@return the worker whose exit ended the attempt with this cause, if one did}
    public static Optional<WorkerImage> failed(AttemptImage attempt, Cause cause) {
        // Times alone cannot tell: the peers that a failure stops may exit in the same millisecond.
        Comparator<WorkerImage> quotedThenEarliest =
                Comparator.comparing((WorkerImage worker) -> !isQuoted(attempt, worker))
                        .thenComparingLong(WorkerImage::exitedAt);
        return attempt.workers().stream()
                .filter(worker -> worker.member() && worker.exitedAt() <= attempt.endedAt())
                .filter(worker -> worker.exit().filter(exit -> exit.cause() == cause).isPresent())
                .min(quotedThenEarliest);
    }

    /// {@return the text, after the worker's rank if the attempt has several workers}
    public static String withRank(AttemptImage attempt, WorkerImage worker, String text) {
        return attempt.workers().size() == 1
                ? text
                : ReasonText.ofRank(attempt.roster().rankOf(worker.allocation().rank()), text);
    }

    /// {@return whether the attempt's message is a copy of this worker's}
    private static boolean isQuoted(AttemptImage attempt, WorkerImage worker) {
        String own = worker.exit().orElseThrow().message();
        return attempt.message().equals(withRank(attempt, worker, own));
    }
}
