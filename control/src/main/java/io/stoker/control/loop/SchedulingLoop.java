package io.stoker.control.loop;

import io.stoker.control.decide.Decision;
import io.stoker.control.node.StalledClaims;
import io.stoker.control.rank.RankChanges;
import io.stoker.control.recovery.Interruptions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.event.FailingNodesChanged;
import io.stoker.model.event.InputAwaited;
import io.stoker.model.event.NamedResultChanged;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.PowerEvent;
import io.stoker.model.event.PriceEvent;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.identity.Timeline;
import io.stoker.model.plan.Plan;
import io.stoker.scheduler.CycleLimits;
import io.stoker.scheduler.CyclePause;
import io.stoker.scheduler.CyclePlan;
import io.stoker.scheduler.Planner;
import io.stoker.scheduler.Stillness;
import io.stoker.scheduler.reservation.Claims;
import io.stoker.scheduler.reservation.PromisedPlaces;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Plans when something changed that may let a job start. While a plan is on its way through the
/// journal none other is made: it would be made from the same state.
///
/// Beside that there is a slow tick, at even distances from the time it began to lead. It plans
/// where jobs wait and something else has happened since the last cycle, or time alone may have
/// changed what can start; as a safety net, if so configured, in any case. A tick that would do
/// nothing is not asked for, so a simulated cluster where nothing happens costs nothing.
public final class SchedulingLoop implements Loop {

    /// Pause before a gang that was refused at commit is planned again.
    private static final long REPLAN_MILLIS = 50;

    /// Nodes register meanwhile, and so no job starts on one that another has run since the backup.
    private static final long RESTORED_PAUSE_MILLIS = 10_000;

    /// Work that gets free room before the queue does.
    public interface Urgent {
        boolean isEmpty();

        /// {@return when to plan although nothing has happened}
        long dueAt();

        List<Command> plan(long now, ClusterState state);
    }

    /// Two kinds of urgent work, of which the second waits for the commands of the first.
    public record InTurn(Urgent first, Urgent second) implements Urgent {
        @Override
        public boolean isEmpty() {
            return first.isEmpty() && second.isEmpty();
        }

        @Override
        public long dueAt() {
            return Math.min(first.dueAt(), second.dueAt());
        }

        @Override
        public List<Command> plan(long now, ClusterState state) {
            List<Command> commands = first.plan(now, state);
            return commands.isEmpty() ? second.plan(now, state) : commands;
        }
    }

    private final Urgent urgent;
    private final Timings config;
    private final Interruptions interruptions = new Interruptions();
    private final ImageGate images = new ImageGate();
    private final PlanBackoff backoff = new PlanBackoff();
    private final RankChanges rankChanges = new RankChanges();
    private boolean dirty;
    private int plansInFlight;
    private long pausedUntil;
    private transient @Nullable CyclePause pause;

    /// The first tick, the last one that was, and the next one that was asked for.
    private long firstTickAt;

    private long lastTickAt;
    private long nextTickAt = Stillness.FOR_EVER;

    /// Whether anything happened since the last cycle, and until when its decision holds if nothing
    /// does.
    private boolean stirred;

    private long stillUntil;

    /// Whether jobs still waited when the last cycle had ended: why they do is to be told again
    /// once they are gone.
    private boolean leftWaiting;

    private long againAt;
    private long nextSlotAt = PromisedPlaces.NO_TIME;

    /// When the next elastic gang that pauses may be resized again.
    private long pauseOverAt = Long.MAX_VALUE;

    public SchedulingLoop(Timings config, Urgent urgent) {
        this.urgent = urgent;
        this.config = config;
    }

    @Override
    public void lead(long now, ClusterState state, Actions actions) {
        plansInFlight = 0;
        if (isJustRestored(state)) {
            pausedUntil = now + RESTORED_PAUSE_MILLIS;
        }
        interruptions.clear();
        rankChanges.clear();
        images.clear(state);
        backoff.clear(state);
        markDirty(now, actions);
        firstTickAt = now + config.planTickMillis();
        lastTickAt = now;
        stirred = true;
        askForTick(now, state, actions);
    }

    private static boolean isJustRestored(ClusterState state) {
        return state.timelines()
                .current()
                .filter(one -> state.nextEpoch() - one.start().epoch() == Timeline.RESTORE_SKIP)
                .isPresent();
    }

    @Override
    public void subscribe(Subscriptions on) {
        on.event(Event.class, this::observe);
    }

    private void observe(long at, Event event, ClusterState state, Actions actions) {
        if ((state.policy().recovers() || Interruptions.steers(state))
                && interruptions.observe(event, state)) {
            markDirty(at, actions);
        }
        if (!dirty
                && (waits(state) || leftWaiting || mayGrow(state) || !urgent.isEmpty())
                && (callsForACycle(event) || startsElastic(event, state))) {
            markDirty(at, actions);
        }
        if (!stirred) {
            stirred = true;
            askForTick(at, state, actions);
        }
    }

    /// {@return whether gangs may grow although nobody waits}
    private static boolean mayGrow(ClusterState state) {
        return state.policy().elastic() || state.scheduling().running().elastic().anyAsked();
    }

    /// {@return whether a job waits for a place, or for those who are on it to go}
    private static boolean waits(ClusterState state) {
        return state.pendingCount() > 0 || !state.scheduling().claims().isEmpty();
    }

    /// {@return the first tick from `at` on that has not been}
    private long tickFrom(long at) {
        long late = Math.max(at, lastTickAt + 1) - firstTickAt;
        return firstTickAt
                + Math.ceilDiv(Math.max(0, late), config.planTickMillis())
                        * config.planTickMillis();
    }

    /// Asks for the next tick that may have something to do. What nodes measure is looked at with
    /// each of them.
    private void askForTick(long now, ClusterState state, Actions actions) {
        if (config.plansUnasked() || state.looksAtConditions() || stirred && waits(state)) {
            nextTickAt = tickFrom(now);
        } else {
            nextTickAt =
                    waits(state) && stillUntil != Stillness.FOR_EVER
                            ? tickFrom(Math.max(now, stillUntil))
                            : Stillness.FOR_EVER;
        }
        if (nextTickAt != Stillness.FOR_EVER) {
            actions.wakeAt(nextTickAt);
        }
    }

    /// An elastic gang that runs whole may grow at once, and give to others.
    private static boolean startsElastic(Event event, ClusterState state) {
        if (!(event instanceof Event.JobStarted started) || !mayGrow(state)) {
            return false;
        }
        Job job = state.jobs().get(started.jobId());
        return job != null && job.spec().elastic().active();
    }

    /// Plans at the next chance, whether or not something changed.
    public void markDirty(long now, Actions actions) {
        if (!dirty) {
            dirty = true;
            actions.wakeAt(now);
        }
    }

    /// A plan came back from the journal.
    public void planCommitted(long now, Decision decision, ClusterState state, Actions actions) {
        backoff.committed(now, decision, state);
        plansInFlight = Math.max(0, plansInFlight - 1);
        if (decision.rejection().isPresent()) {
            dirty = true;
            actions.wakeAt(now + REPLAN_MILLIS);
        } else if (dirty) {
            actions.wakeAt(now);
        }
    }

    /// A job that starts on the place that was kept for it can be stopped from then on, for one
    /// that came later and goes before it: that one found nobody to stop while the place was kept.
    /// One that starts elsewhere leaves the place to others.
    private static boolean takesKeptPlace(ClusterState state, Plan plan) {
        boolean preempts = state.mayPreempt();
        Claims claims = state.scheduling().claims();
        return !claims.isEmpty()
                && plan.placements().stream()
                        .anyMatch(gang ->
                                claims.of(gang.jobId())
                                        .filter(claim ->
                                                preempts || !claim.workers().equals(gang.workers()))
                                        .isPresent());
    }

    @Override
    public void wake(long now, ClusterState state, Actions actions) {
        dirty |= images.wake(now, state, actions);
        dirty |= backoff.wake(now, state, actions);
        dirty |= now >= nextSlotAt || now >= urgent.dueAt();
        nextSlotAt = state.scheduling().promised().nextStartAfter(now);
        if (nextSlotAt != PromisedPlaces.NO_TIME) {
            actions.wakeAt(nextSlotAt);
        }
        if (now >= nextTickAt || now == tickFrom(now)) {
            dirty |= waits(state) && (config.plansUnasked() || stirred || now >= stillUntil);
            dirty |= config.plansUnasked() && !urgent.isEmpty();
            lastTickAt = now;
        }
        OptionalLong due = state.pending().nextAlarm();
        dirty |= due.isPresent() && due.getAsLong() <= now;
        if (againAt != 0 && now >= againAt) {
            dirty = true;
            againAt = 0;
        }
        if (now >= pauseOverAt) {
            dirty |= state.policy().elastic();
            pauseOverAt = Long.MAX_VALUE;
        }
        if (now < pausedUntil) {
            actions.wakeAt(pausedUntil);
        } else if (dirty && plansInFlight == 0 && !recover(now, state, actions)) {
            runCycle(now, state, actions);
        }
        OptionalLong next = state.pending().nextAlarm();
        if (next.isPresent() && next.getAsLong() > now) {
            actions.wakeAt(next.getAsLong());
        }
        if (againAt != 0) {
            actions.wakeAt(againAt);
        }
        if (state.policy().elastic()) {
            pauseOverAt = state.scheduling().running().elastic().nextPauseOver(now);
        }
        actions.wakeAt(pauseOverAt);
        if (urgent.dueAt() > now) {
            actions.wakeAt(urgent.dueAt());
        }
        askForTick(now, state, actions);
    }

    private void runCycle(long now, ClusterState state, Actions actions) {
        dirty = false;
        CyclePlan cycle = plan(now, state);
        Plan ready = images.filter(now, cycle.plan(), state, actions);
        boolean outdated = rankChanges.concern(ready, now, state);
        Plan plan = outdated ? new Plan(List.of()) : PlanSize.cut(ready, PlanSize.MOST_PLACES);
        if (!plan.isEmpty()) {
            plansInFlight++;
            dirty =
                    plan != cycle.plan()
                            || plan.placements().size() >= config.mostPlacementsPerPlan()
                            || takesKeptPlace(state, plan);
            actions.propose(new Command.CommitPlan(now, plan));
        }
        if (ready != cycle.plan()) {
            // Others may have the places of the jobs that now wait for an image.
            dirty = true;
            actions.wakeAt(now);
        }
        againAt = outdated ? now + REPLAN_MILLIS : cycle.againAt();
        stirred = false;
        leftWaiting = state.pendingCount() > plan.placements().size();
        stillUntil =
                config.plansUnasked() || !leftWaiting
                        ? now
                        : Stillness.until(state.scheduling(), state.policy(), now);
        actions.explain(cycle.report());
    }

    /// Replacements, then jobs that a failure interrupted, choose before the queue does, whose
    /// cycle follows their commands. Stalled claims are dropped before it too.
    ///
    /// @return whether anything was proposed
    private boolean recover(long now, ClusterState state, Actions actions) {
        List<? extends Command> commands;
        try {
            commands = urgent.plan(Math.max(now, state.lastAt()), state);
            if (commands.isEmpty() && !interruptions.isEmpty()) {
                commands = interruptions.recover(now, state);
            }
            if (commands.isEmpty()) {
                commands = StalledClaims.plan(Math.max(now, state.lastAt()), state);
            }
        } catch (RuntimeException bug) {
            throw new PlanningFailure(bug);
        }
        plansInFlight += commands.size();
        commands.forEach(actions::propose);
        return !commands.isEmpty();
    }

    private CyclePlan plan(long now, ClusterState state) {
        try {
            return Planner.plan(
                    state.scheduling(),
                    state.policy(),
                    state::queuePaused,
                    // The commit judges at this time: the clock of an earlier leader may have been
                    // ahead.
                    Math.max(now, state.lastAt()),
                    new CycleLimits(
                            config.mostPlacementsPerPlan(),
                            config.maxDecisionSteps(),
                            pause == null ? CyclePause.NEVER : pause));
        } catch (RuntimeException bug) {
            throw new PlanningFailure(bug);
        }
    }

    public void pauseCyclesBy(CyclePause value) {
        pause = value;
    }

    public RankChanges rankChanges() {
        return rankChanges;
    }

    public ImageGate images() {
        return images;
    }

    public void pause(long untilAt) {
        pausedUntil = untilAt;
    }

    // Nodes that close let nothing start, but they change why jobs wait. Other kinds of resources
    // reach the scheduler through the jobs that they submit.
    private static boolean callsForACycle(Event event) {
        return switch (event) {
            // Otherwise the event that follows it says what has changed.
            case Event.TaskDiverged task -> task.freed();
            case Event.JobSubmitted _,
                    Event.JobHeld _,
                    Event.JobReleased _,
                    Event.JobResumed _,
                    InputAwaited _,
                    NamedResultChanged _,
                    WorkflowEvent _,
                    Event.PriorityChanged _,
                    Event.TimeLimitChanged _,
                    Event.QueueOfJobChanged _,
                    Event.NodeSelectorChanged _,
                    Event.RefusedNodesChanged _,
                    FailingNodesChanged _,
                    Event.JobScaled _,
                    PodEvent _,
                    Event.JobRightSized _,
                    Event.DependenciesChanged _,
                    Event.GangShrunk _,
                    Event.DeadlinePromised _,
                    Event.DeadlineAtRisk _,
                    Event.AllocationReleased _,
                    Event.JobRequeued _,
                    Event.JobReopened _,
                    Event.JobAmended _,
                    Event.JobFinished _,
                    Event.NodeJoined _,
                    Event.NodeReturned _,
                    Event.NodeMoved _,
                    Event.ForeignUseChanged _,
                    Event.NodeCleared _,
                    Event.NodeUndrained _,
                    Event.NodeSuspected _,
                    Event.NodeLost _,
                    Event.NodeDrained _,
                    Event.FaultOpened _,
                    Event.FaultClosed _,
                    Event.QueueChanged _,
                    PriceEvent _,
                    PowerEvent.PowerBudgetChanged _,
                    PowerEvent.PowerBudgetDeleted _,
                    Event.QueueDeleted _,
                    Event.ClaimDropped _,
                    Event.ReservationChanged _,
                    Event.ReservationEnded _,
                    Event.PolicyChanged _ ->
                    true;
            default -> false;
        };
    }
}
