package io.stoker.control.pool;

import io.stoker.control.loop.Actions;
import io.stoker.control.loop.Loop;
import io.stoker.control.loop.PlanningFailure;
import io.stoker.control.loop.Subscriptions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.control.state.Node;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.pool.PoolStatus;
import io.stoker.scheduler.job.PendingJob;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Plans the next step of every pool shortly after something has happened. Costs nothing without
/// pools.
public final class PoolLoop implements Loop {
    /// Jobs that arrive together are served by one order, and the scheduler sees them first.
    private static final long GATHER_MILLIS = 1_000;

    /// A budget that refills or a preference that expires has no event, but changes why jobs wait.
    private static final long POLL_MILLIS = 15_000;

    private static final long REPLAN_MILLIS = 300_000;

    /// [PoolDemand] copies the state, so larger states are asked less often.
    private static final long MIN_ASK_MILLIS = 2_000;

    private static final long MAX_ASK_MILLIS = 20_000;

    private final TreeMap<Integer, Long> releasedAt = new TreeMap<>();
    private final CheckpointHolders checkpoints = new CheckpointHolders();

    /// For each node that stays up for a checkpoint, the job that an event has named.
    private final TreeMap<String, Long> keptFor = new TreeMap<>();

    private long leadAt;
    private long dueAt = Long.MAX_VALUE;
    private long nextAskAt;
    private long pollAt = Long.MAX_VALUE;
    private List<String> reasons = List.of();

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        releasedAt.clear();
        keptFor.clear();
        checkpoints.lead(now, state);
        leadAt = now;
        nextAskAt = 0;
        pollAt = Long.MAX_VALUE;
        dueAt = Long.MAX_VALUE;
        if (!state.pools().isEmpty()) {
            due(now + GATHER_MILLIS, actions);
        }
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(
                Event.CheckpointReported.class,
                (_, e, state, _) -> {
                    if (state.jobs().get(e.jobId()) instanceof Job job) {
                        checkpoints.saved(job);
                    }
                });
        on.event(Event.JobFinished.class, (_, e, _, _) -> checkpoints.finished(e.jobId()));
        on.event(Event.class, this::observe);
    }

    public void stored(long now, long jobId, CheckpointHolders.Stored stored, Actions actions) {
        if (checkpoints.stored(jobId, stored)) {
            due(now + GATHER_MILLIS, actions);
        }
    }

    private void observe(long at, Event event, ClusterState state, Actions actions) {
        if (state.pools().isEmpty()) {
            return;
        }
        switch (event) {
            case Event.AllocationReleased e ->
                    releasedAt.put(state.nodeOf(e.jobId(), e.epoch(), e.rank()), at);
            case Event.NodeRemoved e -> releasedAt.remove(e.nodeId());
            default -> {}
        }
        due(at + GATHER_MILLIS, actions);
    }

    private void due(long at, Actions actions) {
        if (at < dueAt) {
            dueAt = at;
            actions.wakeAt(at);
        }
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        if (pollAt <= now) {
            pollAt = state.pendingCount() > 0 ? now + POLL_MILLIS : Long.MAX_VALUE;
            dueAt = reasons.equals(reasons(state)) ? dueAt : now;
        }
        if (dueAt <= now) {
            dueAt = Long.MAX_VALUE;
            plan(now, state, actions);
        }
        if (Math.min(dueAt, pollAt) != Long.MAX_VALUE) {
            actions.wakeAt(Math.min(dueAt, pollAt));
        }
    }

    private static List<String> reasons(ClusterState state) {
        return state.pending().shapes().stream().map(shape -> shape.reason().code()).toList();
    }

    private void plan(long now, ClusterState state, Actions actions) {
        List<PoolStep> steps =
                state.pools().values().stream()
                        .map(pool -> new PoolStep(state, pool, now))
                        .toList();
        var inputs = new InputHolders(state, steps);
        inputs.resumeAwaited();
        List<List<String>> idle = steps.stream().map(step -> idle(state, step)).toList();
        List<PendingJob> waiting = PoolDemand.waitingForNodes(state);
        boolean asks =
                !waiting.isEmpty()
                        && (idle.stream().anyMatch(names -> !names.isEmpty())
                                || steps.stream().anyMatch(PoolLoop::hasChoice));
        if (asks && now < nextAskAt) {
            due(nextAskAt, actions);
            return;
        }
        SortedMap<String, PoolDemand.Need> needs =
                asks ? ask(now, state, steps, waiting) : new TreeMap<>();
        CheckpointHolders.Round round = checkpoints.new Round(state);
        for (int i = 0; i < steps.size(); i++) {
            PoolStep step = steps.get(i);
            Realm realm = step.pool().spec().realm();
            step.scale(
                    needs.getOrDefault(step.pool().name(), PoolDemand.Need.none()),
                    idle.get(i),
                    waiting.stream().filter(job -> job.spec().realm() == realm).toList(),
                    name -> !inputs.keeps(step, name) && mayStop(state, step, round, name));

            List<Command> commands = step.commands();
            commands.forEach(actions::propose);
            // A command without an event was refused or lost.
            due(commands.isEmpty() ? step.recheckAt() : now + MIN_ASK_MILLIS, actions);
        }
        if (!steps.isEmpty() && state.pendingCount() > 0) {
            reasons = reasons(state);
            pollAt = now + POLL_MILLIS;
            due(now + REPLAN_MILLIS, actions);
        }
    }

    private boolean mayStop(
            ClusterState state, PoolStep step, CheckpointHolders.Round round, String name) {
        if (!step.reached(round.notBefore())) {
            return false;
        }
        Optional<Long> job = state.nodeId(name).flatMap(round::tryLeave);
        if (job.isEmpty()) {
            keptFor.remove(name);
        } else if (!job.get().equals(keptFor.put(name, job.get()))) {
            step.note(
                    "the only copy of job %d's checkpoint delays the suspend of"
                            .formatted(job.get()),
                    name);
        }
        return job.isEmpty();
    }

    private static boolean hasChoice(PoolStep step) {
        PoolStatus status = step.status();
        return !step.resumable().isEmpty()
                || !status.nodes(PoolStatus.Phase.DRAINING).isEmpty()
                || !status.nodes(PoolStatus.Phase.RESUMING).isEmpty();
    }

    /// A node that is reserved, or on which a place is kept for a job, is not idle.
    private List<String> idle(ClusterState state, PoolStep step) {
        List<String> idle =
                step.idle(node -> Math.max(leadAt, releasedAt.getOrDefault(node.id(), 0L)));
        if (idle.isEmpty()) {
            return idle;
        }
        var kept = new TreeSet<Integer>();
        state.scheduling()
                .claims()
                .all()
                .forEach(claim -> claim.workers().forEach(worker -> kept.add(worker.nodeId())));
        state.scheduling()
                .promised()
                .all()
                .forEach(place -> place.place().forEach(worker -> kept.add(worker.nodeId())));
        state.reservations().values().stream()
                .filter(one -> !one.spec().maintenance())
                .forEach(one -> kept.addAll(one.nodes()));
        return idle.stream()
                .filter(name ->
                        state.nodesByName().get(name) instanceof Node node
                                && !kept.contains(node.id()))
                .toList();
    }

    private SortedMap<String, PoolDemand.Need> ask(
            long now, ClusterState state, List<PoolStep> steps, List<PendingJob> waiting) {
        nextAskAt =
                now
                        + Math.clamp(
                                state.jobCount() - state.finishedCount(),
                                MIN_ASK_MILLIS,
                                MAX_ASK_MILLIS);
        List<String> types =
                waiting.stream()
                        .flatMap(job -> job.spec().worker().gpus().types().stream())
                        .toList();
        try {
            var demand = new PoolDemand(state, now);
            steps.forEach(step -> demand.offer(step, types));
            return demand.needs();
        } catch (RuntimeException bug) {
            throw new PlanningFailure(bug);
        }
    }
}
