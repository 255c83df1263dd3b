package io.stoker.control.decide;

import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.control.state.Worker;
import io.stoker.model.event.Event;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.event.ReplacementEvent.GangResumed;
import io.stoker.model.event.ReplacementEvent.GangWaiting;
import io.stoker.model.event.ReplacementEvent.ReplacementCancelled;
import io.stoker.model.event.ReplacementEvent.WorkerReplaced;
import io.stoker.model.gang.WorkerRetries;
import io.stoker.model.image.Roster;
import io.stoker.model.worker.Replacement;
import io.stoker.model.worker.WorkerState;
import io.stoker.scheduler.job.LostWork;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What follows for open replacements from the events of any command.
final class ReplacementProgress {

    private ReplacementProgress() {}

    /// {@return the attempts for which [#next] may have something}
    static List<Attempt> affected(ClusterState state, List<Event> events) {
        List<Attempt> found = List.of();
        for (int i = 0; i < events.size(); i++) {
            Event event = events.get(i);
            List<Attempt> more =
                    switch (event) {
                        case Event.WorkerStarted e -> attempt(state, e, e.epoch());
                        case Event.WorkerExited e -> attempt(state, e, e.epoch());
                        case Event.AttemptEnded e -> attempt(state, e, e.epoch());
                        case ReplacementEvent e -> attempt(state, e, e.epoch());
                        case Event.NodeDrained e -> keepingOn(state.node(e.nodeId()));
                        case Event.FaultOpened e -> keepingOn(state.node(e.nodeId()));
                        default -> List.of();
                    };
            if (!more.isEmpty() && !found.containsAll(more)) {
                found = Stream.concat(found.stream(), more.stream()).toList();
            }
        }
        return found;
    }

    private static List<Attempt> attempt(ClusterState state, Event.JobEvent event, long epoch) {
        return state.jobs().get(event.jobId()) instanceof Job job
                        && job.attemptOf(epoch) instanceof Attempt attempt
                        && (!attempt.roster().open().isEmpty() || event instanceof ReplacementEvent)
                ? List.of(attempt)
                : List.of();
    }

    private static List<Attempt> keepingOn(@Nullable Node node) {
        return node == null
                ? List.of()
                : node.holders().stream()
                        .filter(Worker::kept)
                        .map(Worker::attempt)
                        .sorted(Comparator.comparingLong(Attempt::epoch))
                        .toList();
    }

    /// {@return the next events; to be applied and asked for again until there are none}
    static List<Event> next(ClusterState state, Attempt attempt) {
        long at = state.lastAt();
        Roster roster = attempt.roster();
        Job job = attempt.job();
        if (!attempt.live()) {
            return roster.open().stream()
                    .limit(1)
                    .map(one -> cancelled(attempt, one, at, "the attempt has ended"))
                    .toList();
        }
        boolean tooFew = attempt.joined() < WorkerRetries.minWorkers(job.spec());
        if (tooFew != roster.isWaiting()) {
            return List.of(
                    tooFew
                            ? new GangWaiting(job.id(), attempt.epoch())
                            : new GangResumed(
                                    job.id(),
                                    attempt.epoch(),
                                    at - roster.waits().getLast().fromAt()));
        }
        var starting = new BitSet();
        roster.open().stream()
                .filter(one ->
                        one.isPlaced()
                                && attempt.at(one.successor()).state() == WorkerState.ORDERED)
                .forEach(one -> starting.set(attempt.groupOf(one.member())));
        for (Replacement one : roster.open()) {
            boolean joined =
                    one.isPlaced()
                            && (attempt.at(one.successor()).exited()
                                    || !roster.reportsJoins()
                                            && !starting.get(attempt.groupOf(one.member())));
            List<Event> events = next(state, attempt, one, joined);
            if (!events.isEmpty()) {
                return events;
            }
        }
        var events = new ArrayList<Event>();
        if (roster.open().isEmpty() && attempt.exited() == attempt.size()) {
            AttemptDecisions.complete(job, attempt, events);
        }
        return events;
    }

    private static List<Event> next(
            ClusterState state, Attempt attempt, Replacement one, boolean joined) {
        Worker old = attempt.at(one.member());
        if (joined && !(one.isMove() && old.exited())) {
            return joined(attempt, one, state.lastAt());
        }
        if (attempt.exited() > 0
                && !attempt.hasPrograms()
                && (one.isMove() || mayFinishSmaller(attempt))) {
            return cancel(attempt, List.of(one), state.lastAt(), "the job is finishing");
        }
        boolean useless =
                old.exited()
                        && old.holding()
                        && (WorkerLoss.avoidsNode(old.job(), one.exit())
                                || !ClaimDecisions.standing(state, old.job(), old.allocation()));
        return useless ? List.of(released(old)) : List.of();
    }

    /// An error or a missing output must not end as a success.
    private static boolean mayFinishSmaller(Attempt attempt) {
        boolean outputs = attempt.job().spec().results().concernsOutputs();
        return !attempt.roster().isWaiting()
                && attempt.roster().open().stream()
                        .noneMatch(one ->
                                !one.isMove()
                                        && (WorkerLoss.isProgramError(one.exit())
                                                || outputs && one.rank() == 0));
    }

    /// {@return the events of a successor that has joined}
    static List<Event> joined(Attempt attempt, Replacement one, long at) {
        Job job = attempt.job();
        boolean resumes =
                !one.isMove() && attempt.joined() + 1 == WorkerRetries.minWorkers(job.spec());
        Event replaced =
                new WorkerReplaced(job.id(), attempt.epoch(), closed(attempt, one, at, resumes));
        return one.isMove()
                ? List.of(
                        replaced,
                        new Event.GangShrunk(job.id(), attempt.epoch(), List.of(one.member())))
                : List.of(replaced);
    }

    /// {@return the events that end replacements, with their successors and kept places}
    static List<Event> cancel(
            Attempt attempt, List<Replacement> replacements, long at, String reason) {
        var events = new ArrayList<Event>();
        for (Replacement one : replacements) {
            events.add(cancelled(attempt, one, at, reason));
            Worker old = attempt.at(one.member());
            if (one.isPlaced()) {
                events.add(
                        new Event.GangShrunk(
                                attempt.job().id(), attempt.epoch(), List.of(one.successor())));
            } else if (old.exited() && old.holding()) {
                events.add(released(old));
            }
        }
        return events;
    }

    static Event cancelled(Attempt attempt, Replacement one, long at, String reason) {
        boolean last = !attempt.live() && attempt.roster().open().size() == 1;
        return new ReplacementCancelled(
                attempt.job().id(), attempt.epoch(), closed(attempt, one, at, last), reason);
    }

    static Event released(Worker worker) {
        return new Event.AllocationReleased(
                worker.job().id(), worker.attempt().epoch(), worker.rank());
    }

    /// A wait is charged once, to the replacement that ends it.
    private static Replacement closed(Attempt attempt, Replacement one, long at, boolean endsWait) {
        Roster roster = attempt.roster();
        long workerMillis = at - one.requestedAt() - roster.waitedMillis(one.requestedAt(), at);
        if (endsWait && roster.isWaiting()) {
            workerMillis += (at - roster.waits().getLast().fromAt()) * attempt.width();
        }
        return one.closed(
                at,
                LostWork.gpuMillis(
                        attempt.job().spec().workerOf(one.rank()).gpuMilli(), workerMillis));
    }
}
