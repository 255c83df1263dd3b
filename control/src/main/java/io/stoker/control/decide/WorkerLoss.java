package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.CheckpointRules;
import io.stoker.model.FailureRules;
import io.stoker.model.JobSpec;
import io.stoker.model.WorkerExit;
import io.stoker.model.WorkerExitBuilder;
import io.stoker.model.event.Event;
import io.stoker.model.event.ReplacementEvent.ReplacementRequested;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.image.Roster;
import io.stoker.model.recovery.Recovery;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.WorkerState;
import io.stoker.scheduler.job.LostWork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Decides whether a gang with [WorkerRetries] goes on when some of its workers have failed.
public final class WorkerLoss {

    /// Failed replacements of one rank in a row that end the attempt.
    private static final int MAX_FAILURES = 4;

    /// How long a replacement must be a member before its failure begins a new series.
    private static final long STABLE_MILLIS = 3_000;

    /// The same for an error of the program, unless it is known to have made progress.
    private static final long STABLE_AFTER_ERROR_MILLIS = 600_000;

    /// How long a program that reports no joins is assumed to need until a new worker has the
    /// state.
    public static final long STATE_TRANSFER_MILLIS = 30_000;

    private static final int SIGKILL_CODE = 137;
    private static final int SIGTERM_CODE = 143;

    private final long at;
    private final Job job;
    private final Attempt attempt;
    private final Roster roster;
    private final WorkerExit exit;
    private final List<Worker> victims;

    /// By group: its first failed worker.
    private final Map<Integer, Worker> failed = new TreeMap<>();

    private WorkerLoss(long at, List<Worker> victims, WorkerExit exit) {
        this.at = at;
        this.job = victims.getFirst().job();
        this.attempt = victims.getFirst().attempt();
        this.roster = attempt.roster();
        this.exit = exit;
        this.victims = victims.stream().filter(one -> !one.left() && !one.spare()).toList();
        for (Worker victim : this.victims) {
            if (!endsOnlyMove(victim)) {
                failed.putIfAbsent(attempt.groupOf(victim.rank()), victim);
            }
        }
    }

    /// Adds the events that take failed workers and their groups out of a live attempt's gang.
    ///
    /// @return empty when the gang goes on; otherwise the exit that ends the attempt, and nothing
    ///   is added
    static Optional<WorkerExit> decide(
            ClusterState state, List<Worker> victims, WorkerExit exit, List<Event> events) {
        Attempt attempt = victims.getFirst().attempt();
        if (attempt.workerRetries().isEmpty() || attempt.startedAt() == 0) {
            return Optional.of(exit);
        }
        var loss = new WorkerLoss(state.lastAt(), victims, exit);
        if (attempt.hasPrograms()
                && loss.victims.stream().anyMatch(one -> one.program().group() == 0)) {
            return Optional.of(exit);
        }
        if (!loss.failed.isEmpty()) {
            if (!loss.isRetried()) {
                return Optional.of(exit);
            }
            Optional<String> obstacle = loss.obstacle();
            if (obstacle.isPresent()) {
                return Optional.of(
                        WorkerExitBuilder.builder(exit)
                                .message(exit.message() + "; not replaced: " + obstacle.get())
                                .build());
            }
            if (state.policy().recovers()) {
                events.add(loss.choice());
            }
        }
        loss.remove(events);
        return Optional.empty();
    }

    /// {@return whether a worker is new in a move whose old workers are all still members}
    static boolean endsOnlyMove(Worker worker) {
        Attempt attempt = worker.attempt();
        return attempt.isIncoming(worker.rank())
                && attempt.openInGroupOf(worker.rank()).size()
                        == attempt.workerRetries().orElseThrow().group();
    }

    /// {@return whether the program failed by itself, and was not killed from outside}
    static boolean isProgramError(WorkerExit exit) {
        boolean killed =
                exit.cause() == Cause.USER_ERROR
                        && (exit.code() == SIGKILL_CODE || exit.code() == SIGTERM_CODE);
        return exit.cause().blame() == Cause.Blame.JOB && !killed && !exit.refused();
    }

    private boolean isRetried() {
        boolean retried =
                switch (exit.cause()) {
                    case USER_ERROR, OUT_OF_MEMORY, HANG, NODE, GPU, NETWORK ->
                            !OwnWish.isLast(job, exit);
                    default -> false;
                };
        FailureRules.Action action = action(job, exit);
        return retried && action != FailureRules.Action.FAIL && action != FailureRules.Action.HOLD;
    }

    /// {@return whether the successor of a worker that failed so should run on another node}
    public static boolean avoidsNode(Job job, WorkerExit exit) {
        return exit.cause().blame() == Cause.Blame.INFRASTRUCTURE
                || exit.refused()
                || action(job, exit) == FailureRules.Action.AVOID_NODE;
    }

    private static FailureRules.Action action(Job job, WorkerExit exit) {
        return job.spec()
                .failures()
                .ruleFor(exit)
                .map(FailureRules.Rule::action)
                .orElse(FailureRules.Action.RETRY);
    }

    private Optional<String> obstacle() {
        if (attempt.exited() > 0
                && (!attempt.hasPrograms()
                        || attempt.workers().stream().anyMatch(this::hasFinishedInFailedGroup))) {
            return Optional.of("another worker has already finished");
        }
        boolean counted = exit.cause().blame() == Cause.Blame.JOB;
        if (counted
                && failed.values().stream().anyMatch(one -> RoleRules.hasUsedRestarts(at, one))) {
            return Optional.of("its role's retries are used up");
        }
        // A role's program starts afresh, and needs no state from the others.
        if (attempt.workers().stream()
                .noneMatch(attempt.hasPrograms() ? this::staysMember : this::survives)) {
            return Optional.of("no other worker has the program's state");
        }
        if (failed.values().stream()
                .filter(one -> !counted || one.program().maxRetries().isEmpty())
                .anyMatch(one -> failures(one) >= MAX_FAILURES)) {
            return Optional.of(MAX_FAILURES + " replacements in a row have failed");
        }
        return isAtLimit(attempt)
                ? Optional.of(
                        "the attempt has had %d replacements".formatted(Roster.MAX_REPLACEMENTS))
                : Optional.empty();
    }

    static boolean isAtLimit(Attempt attempt) {
        return attempt.roster().closed().size() + attempt.roster().open().size()
                >= Roster.MAX_REPLACEMENTS;
    }

    private boolean hasFinishedInFailedGroup(Worker worker) {
        return worker.exited() && !worker.left() && !staysMember(worker);
    }

    private boolean staysMember(Worker worker) {
        return !worker.left() && !failed.containsKey(attempt.groupOf(worker.rank()));
    }

    private boolean survives(Worker worker) {
        // A program that ignores the membership fails rank by rank, soon after the first loss.
        long age = !roster.reportsJoins() && isProgramError(exit) ? STATE_TRANSFER_MILLIS : 0;
        long readyAt = roster.entry(worker.rank()).readyAt();
        return worker.state() == WorkerState.RUNNING
                && !failed.containsKey(attempt.groupOf(worker.rank()))
                && (readyAt == 0 || readyAt <= at - age);
    }

    /// {@return how many replacements of its rank have failed in a row, this worker included}
    private int failures(Worker victim) {
        Roster.Joiner entry = roster.entry(victim.rank());
        boolean savedSince =
                job.checkpoints().newest().filter(one -> one.at() > entry.readyAt()).isPresent();
        long stable =
                roster.reportsJoins() && savedSince || !isProgramError(exit)
                        ? STABLE_MILLIS
                        : STABLE_AFTER_ERROR_MILLIS;
        if (entry.replaces() < 0 || entry.readyAt() <= at - stable) {
            return 0;
        }
        return 1
                + Stream.concat(roster.open().stream(), roster.closed().reversed().stream())
                        .filter(one -> one.successor() == victim.rank())
                        .findFirst()
                        .orElseThrow()
                        .failures();
    }

    private void remove(List<Event> events) {
        var struck = new TreeSet<Integer>();
        victims.forEach(one -> struck.add(attempt.groupOf(one.rank())));
        var leaving = new TreeSet<Integer>();
        for (Replacement open : roster.open()) {
            if (struck.contains(attempt.groupOf(open.member()))) {
                events.add(
                        ReplacementProgress.cancelled(
                                attempt, open, at, "a worker of its group has ended"));
                leaving.add(open.successor());
            }
        }
        for (Worker worker : attempt.members()) {
            if (failed.get(attempt.groupOf(worker.rank())) instanceof Worker first) {
                WorkerExit why =
                        victims.contains(worker)
                                ? exit
                                : new WorkerExit(
                                        0,
                                        Cause.RESIZED,
                                        "its group lost rank " + roster.rankOf(first.rank()));
                events.add(
                        new ReplacementRequested(
                                job.id(),
                                attempt.epoch(),
                                Replacement.requested(
                                        worker.rank(),
                                        roster.rankOf(worker.rank()),
                                        why,
                                        failures(first),
                                        at)));
                leaving.add(worker.rank());
            }
        }
        events.add(new Event.GangShrunk(job.id(), attempt.epoch(), List.copyOf(leaving)));
    }

    /// A replacement is assumed to take as long as a restart, so it never costs more.
    private Event choice() {
        int lost = failed.size() * attempt.workerRetries().orElseThrow().group();
        int idle =
                attempt.size() - lost < WorkerRetries.minWorkers(job.spec())
                        ? attempt.size()
                        : lost;
        JobSpec spec = job.spec();
        long allMilli =
                attempt.hasPrograms() ? spec.totalGpuMilli() : spec.gpuMilliOf(attempt.size());
        long idleMilli =
                attempt.hasPrograms()
                        ? failed.values().stream()
                                .mapToLong(one ->
                                        one.program().group()
                                                * (long) spec.workerOf(one.gangRank()).gpuMilli())
                                .sum()
                        : spec.gpuMilliOf(idle);
        return new Event.RecoveryChosen(
                job.id(),
                attempt.epoch(),
                new Recovery(
                        Recovery.Strategy.REPLACE,
                        List.of(
                                option(
                                        Recovery.Strategy.RESTART,
                                        allMilli,
                                        restartLossMillis(attempt, at)),
                                option(
                                        Recovery.Strategy.REPLACE,
                                        idleMilli,
                                        job.spec().checkpoint().restartMillis()))));
    }

    private static Recovery.Option option(Recovery.Strategy strategy, long gpuMilli, long millis) {
        return new Recovery.Option(strategy, LostWork.gpuMillis(gpuMilli, millis) / 1_000);
    }

    /// {@return the time that a restart would lose now: the unsaved work and the restart itself}
    public static long restartLossMillis(Attempt attempt, long at) {
        Job job = attempt.job();
        CheckpointRules rules = job.spec().checkpoint();
        long worked = at - attempt.startedAt() - rules.startMillis(job.keptMillis());
        return Math.max(0, worked - FailureDecisions.savedMillis(job, attempt, at))
                + rules.restartMillis();
    }
}
