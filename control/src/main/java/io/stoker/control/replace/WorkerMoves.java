package io.stoker.control.replace;

import io.stoker.control.decide.ReplacementDecisions;
import io.stoker.control.decide.WorkerLoss;
import io.stoker.control.loop.Actions;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.image.Roster;
import io.stoker.model.reason.MoveCause;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// The healthy workers that should leave their nodes. Soft state: a new leader finds them again.
public final class WorkerMoves {

    private static final long FIRST_BACKOFF_MILLIS = 60_000;
    private static final int MAX_DOUBLINGS = 6;

    private static final class Move {
        MoveCause why = MoveCause.STRAGGLER;
        int failures;
        long notBefore;
    }

    private final Map<Worker, Move> moves = new LinkedHashMap<>();
    private long dueAt = Long.MAX_VALUE;

    void clear() {
        moves.clear();
    }

    boolean isEmpty() {
        return moves.isEmpty();
    }

    /// {@return when a move should be planned although nothing else happens}
    long dueAt() {
        return dueAt;
    }

    void dueAt(long at) {
        dueAt = at;
    }

    /// Asks for a worker to be moved as soon as there is room.
    ///
    /// @return whether its gang can move workers
    public boolean request(long now, Worker worker, MoveCause why, Actions actions) {
        Attempt attempt = worker.attempt();
        if (attempt.workerRetries().isEmpty()
                || attempt.hasPrograms()
                || !attempt.live()
                || worker.left()
                || worker.spare()) {
            return false;
        }
        Move move = moves.computeIfAbsent(worker, _ -> new Move());
        move.why = Collections.min(List.of(move.why, why));
        dueAt = now;
        actions.wakeAt(now);
        return attempt.roster().reportsJoins()
                || attempt.size() > attempt.workerRetries().get().group();
    }

    /// A rank that is slow again after a move is slow by its own work.
    void straggles(long now, Worker worker, Actions actions) {
        Roster roster = worker.attempt().roster();
        int rank = roster.rankOf(worker.rank());
        if (roster.closed().stream()
                .noneMatch(one -> one.rank() == rank && one.moveCause() == MoveCause.STRAGGLER)) {
            request(now, worker, MoveCause.STRAGGLER, actions);
        }
    }

    void failed(long now, Worker worker) {
        if (moves.get(worker) instanceof Move move) {
            move.notBefore =
                    now + (FIRST_BACKOFF_MILLIS << Math.min(move.failures++, MAX_DOUBLINGS));
        }
    }

    void plan(long now, ClusterState state, SuccessorPlanner planner) {
        moves.entrySet().removeIf(one -> !isWanted(one.getKey(), one.getValue().why, state));
        var planned = new LinkedHashSet<Worker>();

        moves.forEach((worker, move) -> {
            Attempt attempt = worker.attempt();
            if (move.why == MoveCause.AT_RISK && !planner.mayFitWithoutRisk(attempt)) {
                return;
            }
            List<Integer> group =
                    planned.contains(worker) || !planner.mayFit(attempt, worker.rank())
                            ? List.of()
                            : ReplacementDecisions.replaceable(attempt, worker.rank(), true);
            long at =
                    group.isEmpty()
                            ? Long.MAX_VALUE
                            : Math.max(move.notBefore, safeAt(attempt, group, planned));
            if (at > now) {
                dueAt = Math.min(dueAt, at);
            } else if (place(worker, move.why, group, state, planner)) {
                group.forEach(member -> planned.add(attempt.at(member)));
            }
        });
    }

    private static boolean isWanted(Worker worker, MoveCause why, ClusterState state) {
        return worker.attempt().live()
                && !worker.left()
                && state.node(worker.allocation().nodeId()) instanceof Node node
                && switch (why) {
                    case DRAINED -> node.outOfService();
                    case AT_RISK ->
                            state.policy().actsOnHealth()
                                    && state.free().risky().contains(node.id());
                    case STRAGGLER, NONE -> true;
                };
    }

    /// {@return from when on the program's state survives the move of a group}
    private static long safeAt(Attempt attempt, List<Integer> group, Set<Worker> planned) {
        Roster roster = attempt.roster();
        return roster.reportsJoins()
                ? 0
                : attempt.members().stream()
                        .filter(one ->
                                !group.contains(one.rank())
                                        && !planned.contains(one)
                                        && roster.openAt(one.rank()).isEmpty())
                        .mapToLong(one -> roster.entry(one.rank()).readyAt())
                        .map(readyAt ->
                                readyAt == 0 ? 0 : readyAt + WorkerLoss.STATE_TRANSFER_MILLIS)
                        .min()
                        .orElse(Long.MAX_VALUE);
    }

    private static boolean place(
            Worker worker,
            MoveCause why,
            List<Integer> group,
            ClusterState state,
            SuccessorPlanner planner) {
        Node node = Objects.requireNonNull(state.node(worker.allocation().nodeId()));
        String reason = why.message(node.spec().name());
        var avoided = new TreeSet<>(SuccessorPlanner.takenLast(worker.attempt(), state));
        avoided.add(node.id());
        return planner.place(worker.attempt(), group, List.copyOf(avoided), why, reason)
                || (why == MoveCause.DRAINED || !state.policy().actsOnHealth())
                        && avoided.size() > 1
                        && planner.place(
                                worker.attempt(),
                                group,
                                why == MoveCause.DRAINED ? List.of() : List.of(node.id()),
                                why,
                                reason);
    }
}
