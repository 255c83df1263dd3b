package io.stoker.server.view;

import io.stoker.model.Cause;
import io.stoker.model.Role;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.image.AttemptImage;
import io.stoker.model.image.JobImage;
import io.stoker.model.image.Roster;
import io.stoker.model.image.WorkerImage;
import io.stoker.model.reason.ReasonText;
import io.stoker.model.text.Plural;
import io.stoker.model.worker.WorkerState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The ranks of an attempt as users know them. The state numbers workers as members; under
/// `retries.scope: worker` a successor has a new member number and its predecessor's rank.
///
/// @param replaceable whether the job has that scope
/// @param roles the job's, in rank order
/// @param programs whether they have their own programs
public record Ranks(
        boolean replaceable,
        Roster roster,
        List<WorkerImage> workers,
        List<Role> roles,
        boolean programs) {
    private static final Ranks PLAIN = new Ranks(false, Roster.NONE, List.of(), List.of(), false);

    public static Ranks of(JobImage job, AttemptImage attempt) {
        return new Ranks(
                WorkerRetries.ofJobOrRoles(job.spec()).isPresent(),
                attempt.roster(),
                attempt.workers(),
                job.spec().workload().standsForPods() ? List.of() : job.spec().roles(),
                !job.spec().programs().isEmpty());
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

    /// {@return the name of a member's role; null in a job without roles}
    public @Nullable String role(int member) {
        return roles.isEmpty() ? null : roles.get(RolePrograms.indexOf(roles, rank(member))).name();
    }

    /// {@return the workers that `server` names by their role, or the one that `server.1` names by
    /// its `STOKER_ROLE_RANK`} A number is a rank, whatever the roles are called.
    public List<WorkerImage> ofRole(String name) {
        int first = 0;
        for (Role role : name.matches("all|m?\\d+") ? List.<Role>of() : roles) {
            int from = first;
            first += role.workers();
            if (name.startsWith(role.name())) {
                List<WorkerImage> named =
                        current().stream()
                                .filter(one -> role.name().equals(role(one.allocation().rank())))
                                .filter(one ->
                                        name.equals(role.name())
                                                || name.equals(
                                                        role.name() + "." + (rank(one) - from)))
                                .toList();
                if (!named.isEmpty()) {
                    return named;
                }
            }
        }
        return List.of();
    }

    /// {@return what to add to the ranks that a message expects; empty without roles}
    public String orRoles() {
        return roles.stream()
                .map(role -> "%s (%s)".formatted(role.name(), Plural.of(role.workers(), "worker")))
                .collect(
                        Collectors.collectingAndThen(
                                Collectors.joining(", "),
                                all -> all.isEmpty() ? "" : " or one of the roles " + all));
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
