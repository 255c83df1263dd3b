package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.capacity.WorkerRequest;
import io.stoker.model.command.RecoveryCommand;
import io.stoker.model.command.RecoveryCommand.ExcludeSilentWorkers;
import io.stoker.model.command.RecoveryCommand.ExpireReplacement;
import io.stoker.model.command.RecoveryCommand.ReplaceHungWorkers;
import io.stoker.model.command.RecoveryCommand.ReplaceWorkers;
import io.stoker.model.command.RecoveryCommand.ReportWorkerJoined;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.ReplacementEvent.JoinReportsBegan;
import io.stoker.model.event.ReplacementEvent.ReplacementPlaced;
import io.stoker.model.event.ReplacementEvent.ReplacementRequested;
import io.stoker.model.gang.RolePrograms;
import io.stoker.model.gang.WarmStart;
import io.stoker.model.level.ClusterFeature;
import io.stoker.model.node.NodeLease;
import io.stoker.model.node.NodeState;
import io.stoker.model.pending.PendingReason;
import io.stoker.model.reason.MoveCause;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.WorkerState;
import io.stoker.scheduler.placement.PlaceShape;
import io.stoker.scheduler.rule.Rules;
import io.stoker.scheduler.rule.Run;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Decides the leader's commands about the replacement of workers. They were made from an older
/// state, so everything is checked again.
public final class ReplacementDecisions {

    private ReplacementDecisions() {}

    static Decision decide(ClusterState state, RecoveryCommand command) {
        return switch (command) {
            case RecoveryCommand.RecoverJob c -> SpareDecisions.recover(state, c);
            case ReplaceWorkers c ->
                    ifLive(state, c.jobId(), c.epoch(), live -> place(state, live, c));
            case ReportWorkerJoined c ->
                    ifLive(state, c.jobId(), c.epoch(), live -> joined(state, live, c.member()));
            case ExcludeSilentWorkers c ->
                    ifLive(state, c.jobId(), c.epoch(), live -> exclude(state, live, c.nodeId()));
            case ReplaceHungWorkers c ->
                    ifLive(state, c.jobId(), c.epoch(), live -> hung(state, live, c));
            case ExpireReplacement c ->
                    ifLive(state, c.jobId(), c.epoch(), live -> expire(state, live, c));
        };
    }

    /// {@return a job's live attempt, if its workers can be replaced}
    public static Optional<Attempt> live(ClusterState state, long jobId) {
        return state.jobs().get(jobId) instanceof Job job
                        && job.liveAttempt() instanceof Attempt live
                        && live.workerRetries().isPresent()
                ? Optional.of(live)
                : Optional.empty();
    }

    private static Decision ifLive(
            ClusterState state, long jobId, long epoch, Function<Attempt, Decision> decide) {
        return live(state, jobId)
                .filter(live -> live.epoch() == epoch)
                .map(decide)
                .orElseGet(() -> Decision.refused(new Rejection.StaleEpoch(jobId, epoch)));
    }

    private static Decision place(ClusterState state, Attempt attempt, ReplaceWorkers c) {
        Optional<String> refusal =
                refusal(state, state.rules().counting(state.scheduling().claims()), attempt, c);
        if (refusal.isPresent()) {
            return Decision.refused(new Rejection.PlacementStale(c.jobId(), refusal.get()));
        }
        var events = new ArrayList<Event>();
        release(state, attempt, c, events);
        var joining = new ArrayList<Allocation>();
        for (int member : c.members()) {
            Replacement one = attempt.roster().openAt(member).orElse(null);
            if (one == null) {
                one =
                        Replacement.requested(
                                        member,
                                        attempt.roster().rankOf(member),
                                        new WorkerExit(0, Cause.MIGRATED, c.moveReason()),
                                        0,
                                        state.lastAt())
                                .withMoveCause(c.moveCause());
                events.add(new ReplacementRequested(c.jobId(), c.epoch(), one));
            }
            int successor = attempt.nextRank() + joining.size();
            joining.add(c.places().get(joining.size()).withRank(successor));
            events.add(new ReplacementPlaced(c.jobId(), c.epoch(), one.withSuccessor(successor)));
        }
        events.add(new Event.GangGrown(c.jobId(), c.epoch(), joining));
        return Decision.done(events, c.jobId());
    }

    /// A warm spare takes over although the failed worker's GPUs are healthy, so these become the
    /// spare.
    private static void release(
            ClusterState state, Attempt attempt, ReplaceWorkers c, List<Event> events) {
        var healthy = new ArrayDeque<Allocation>();
        if (prefersSpares(state, attempt)
                && c.places().stream().allMatch(one -> isSpare(attempt, one))) {
            kept(attempt, c.members()).stream()
                    .map(one -> attempt.at(one).allocation())
                    .filter(state.free()::takesWork)
                    .filter(place ->
                            state.rules()
                                    .exclusions(
                                            growth(
                                                    state,
                                                    attempt,
                                                    c.members().getFirst(),
                                                    1,
                                                    Math.max(c.at(), state.lastAt())))
                                    .reason(attempt.job().spec(), List.of(place))
                                    .isEmpty())
                    .forEach(healthy::add);
        }
        var moves = new ArrayList<Event>();
        for (int member : c.reused()) {
            Worker worker = attempt.at(member);
            if (worker.spare() && !healthy.isEmpty()) {
                moves.add(
                        new PodEvent.WorkerMoved(
                                c.jobId(),
                                c.epoch(),
                                worker.allocation().nodeId(),
                                healthy.remove().withRank(member)));
            } else {
                events.add(ReplacementProgress.released(worker));
            }
        }
        events.addAll(moves);
    }

    private static boolean isSpare(Attempt attempt, Allocation place) {
        return attempt.spares().stream().anyMatch(one -> one.allocation().equals(place));
    }

    /// {@return whether a successor takes a spare before the GPUs of the worker that it replaces} A
    /// group is only as fast as its slowest start.
    public static boolean prefersSpares(ClusterState state, Attempt attempt) {
        return state.has(ClusterFeature.WARM_SPARES)
                && WarmStart.hasWarmSpares(attempt.job().spec())
                && attempt.spares().stream().filter(Worker::holding).count()
                        >= attempt.workerRetries().orElseThrow().group();
    }

    private static Decision hung(ClusterState state, Attempt attempt, ReplaceHungWorkers c) {
        if (c.members().isEmpty()
                || !c.members().stream()
                        .allMatch(one ->
                                attempt.hasWorker(one)
                                        && attempt.at(one).state() == WorkerState.RUNNING)) {
            return Decision.nothing("these workers of job %d do not run".formatted(c.jobId()));
        }
        var events = new ArrayList<Event>();
        List<Worker> victims = c.members().stream().distinct().map(attempt::at).toList();
        WorkerLoss.decide(state, victims, new WorkerExit(0, Cause.HANG, c.message()), events)
                .ifPresent(why -> end(state, attempt, c.at(), why, events));
        return Decision.done(events, c.jobId());
    }

    private static void end(
            ClusterState state, Attempt attempt, long at, WorkerExit why, List<Event> events) {
        events.addAll(JobEnds.endAttempt(attempt.job(), attempt, why.cause(), why.message()));
        FailureDecisions.after(state, at, attempt.job(), why, why.message(), -1, events);
    }

    /// {@return why a group cannot get these places now} The free index is left as it was.
    public static Optional<String> refusal(
            ClusterState state, Rules rules, Attempt attempt, ReplaceWorkers c) {
        if (c.members().isEmpty()
                || c.members().size() != c.places().size()
                || !c.members()
                        .equals(
                                replaceable(
                                        attempt,
                                        c.members().getFirst(),
                                        c.moveCause() != MoveCause.NONE))) {
            return Optional.of("these workers cannot be replaced now");
        }
        List<Integer> kept = kept(attempt, c.members());
        List<Integer> spares =
                attempt.spares().stream().filter(Worker::holding).map(Worker::rank).toList();
        if (!c.reused().containsAll(kept)
                || !c.reused().stream()
                        .allMatch(one -> kept.contains(one) || spares.contains(one))) {
            return Optional.of("the gang holds other places now");
        }
        if (!c.places().stream()
                .allMatch(one -> PlaceShape.answers(needs(attempt, c.members().getFirst()), one))) {
            return Optional.of("a place is not what was asked for");
        }
        List<Allocation> held =
                c.reused().stream().map(one -> attempt.at(one).allocation()).toList();
        if (!ClaimDecisions.leavesRoom(
                state,
                c.jobId(),
                c.places().stream().filter(one -> !held.contains(one)).toList())) {
            return Optional.of("the place is kept for another job");
        }
        Run run =
                growth(
                        state,
                        attempt,
                        c.members().getFirst(),
                        c.places().size() - held.size(),
                        Math.max(c.at(), state.lastAt()));
        Optional<String> limit =
                run.places() > 0
                        ? rules.refuses(run).map(PendingReason::message)
                        : Optional.empty();
        int mark = state.free().mark();
        held.forEach(state.free()::vacate);
        Optional<String> refusal = limit.or(() -> rules.refusesPlace(run, c.places()));
        state.free().rollback(mark);
        return refusal;
    }

    /// {@return what the successor of a member needs}
    public static WorkerRequest needs(Attempt attempt, int member) {
        return attempt.job().spec().workerOf(attempt.roster().rankOf(member));
    }

    /// {@return the start of so many successors like that of a member}
    public static Run growth(
            ClusterState state, Attempt attempt, int member, int workers, long at) {
        Run run =
                Run.growth(
                        state.scheduling().running().find(attempt.epoch()).orElseThrow(),
                        workers,
                        at);
        return run.withSpec(
                RolePrograms.narrowed(
                        run.spec(), attempt.roster().rankOf(member), Math.max(1, workers)));
    }

    /// {@return those of the members that have exited and whose places the gang still holds}
    public static List<Integer> kept(Attempt attempt, List<Integer> members) {
        return members.stream()
                .filter(one -> attempt.at(one).exited() && attempt.at(one).holding())
                .toList();
    }

    /// {@return the group of a member in rank order, if it may get successors now; otherwise
    /// nobody}
    public static List<Integer> replaceable(Attempt attempt, int member, boolean move) {
        List<Replacement> open = attempt.openInGroupOf(member);
        if (attempt.isStoppingInGroupOf(member)) {
            return List.of();
        }
        if (!move) {
            return open.stream().filter(one -> !one.isPlaced()).map(Replacement::member).toList();
        }
        if (!open.isEmpty()
                || attempt.hasPrograms()
                || attempt.startedAt() == 0
                || attempt.exited() > 0
                || attempt.roster().isWaiting()
                || WorkerLoss.isAtLimit(attempt)) {
            return List.of();
        }
        int group = attempt.groupOf(member);
        return attempt.members().stream()
                .map(Worker::rank)
                .filter(one -> attempt.groupOf(one) == group)
                .toList();
    }

    /// {@return whether the report that a member has joined would change the state}
    public static boolean awaitsJoinReport(Attempt attempt, int member) {
        return attempt.hasWorker(member)
                && !attempt.hasPrograms()
                && attempt.at(member).state() == WorkerState.RUNNING
                && !(attempt.roster().reportsJoins() && attempt.roster().hasJoined(member));
    }

    private static Decision joined(ClusterState state, Attempt attempt, int member) {
        long jobId = attempt.job().id();
        if (!awaitsJoinReport(attempt, member)) {
            return Decision.nothing("member %d of job %d is not joining".formatted(member, jobId));
        }
        var events = new ArrayList<Event>();
        if (!attempt.roster().reportsJoins()) {
            events.add(new JoinReportsBegan(jobId, attempt.epoch()));
        }
        attempt.roster()
                .openAt(member)
                .filter(one -> one.successor() == member)
                .ifPresent(one ->
                        events.addAll(ReplacementProgress.joined(attempt, one, state.lastAt())));
        return Decision.done(events, jobId);
    }

    /// A suspicion never ends an attempt: a gang that cannot go on waits for the end of the lease.
    private static Decision exclude(ClusterState state, Attempt attempt, int nodeId) {
        var events = new ArrayList<Event>();
        List<Worker> silent =
                attempt.workers().stream()
                        .filter(one -> !one.left() && one.allocation().nodeId() == nodeId)
                        .toList();
        if (state.node(nodeId) instanceof Node node
                && node.state() == NodeState.SUSPECT
                && !silent.isEmpty()
                && !(state.leases().get(nodeId) instanceof NodeLease lease
                        && lease.stopMillis() > 0)) {
            var exit =
                    new WorkerExit(
                            0, Cause.NODE, "node %s is silent".formatted(node.spec().name()));
            if (WorkerLoss.decide(state, silent, exit, events).isEmpty()) {
                return Decision.done(events, attempt.job().id());
            }
        }
        return Decision.nothing(
                "job %d keeps its workers on node %d".formatted(attempt.job().id(), nodeId));
    }

    /// {@return whether a gang can neither go on nor finish without an open replacement}
    public static boolean isStalled(Attempt attempt, Replacement one) {
        return attempt.hasPrograms() ? RoleRules.needs(attempt, one) : isStalled(attempt);
    }

    static boolean isStalled(Attempt attempt) {
        return attempt.roster().isWaiting() || attempt.exited() > 0;
    }

    private static Decision expire(ClusterState state, Attempt attempt, ExpireReplacement c) {
        Replacement one = attempt.roster().openAt(c.member()).orElse(null);
        if (one == null || one.member() != c.member() || one.successor() != c.successor()) {
            return Decision.nothing("the replacement in job %d has gone on".formatted(c.jobId()));
        }
        var events = new ArrayList<Event>();
        var exit = new WorkerExit(0, one.isPlaced() ? Cause.HANG : Cause.NODE, c.reason());
        Optional<WorkerExit> end = Optional.empty();
        if (isStalled(attempt, one) && !one.isMove()) {
            end = Optional.of(exit);
        } else if (one.isPlaced()) {
            end = WorkerLoss.decide(state, List.of(attempt.at(one.successor())), exit, events);
        } else if (state.policy().elastic()
                && !attempt.hasPrograms()
                && !attempt.isStoppingInGroupOf(c.member())) {
            events.addAll(
                    ReplacementProgress.cancel(
                            attempt,
                            attempt.openInGroupOf(c.member()),
                            state.lastAt(),
                            c.reason()));
        } else {
            kept(
                            attempt,
                            attempt.openInGroupOf(c.member()).stream()
                                    .map(Replacement::member)
                                    .toList())
                    .forEach(
                            member -> events.add(ReplacementProgress.released(attempt.at(member))));
        }
        end.ifPresent(why -> end(state, attempt, c.at(), why, events));
        return Decision.done(events, c.jobId());
    }
}
