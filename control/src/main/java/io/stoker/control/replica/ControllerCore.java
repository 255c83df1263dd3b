package io.stoker.control.replica;

import io.stoker.control.Brain;
import io.stoker.control.BrainConfig;
import io.stoker.control.Effect;
import io.stoker.control.Input;
import io.stoker.control.Outcome;
import io.stoker.control.SteadyClock;
import io.stoker.control.decide.Decider;
import io.stoker.control.decide.StateMachine;
import io.stoker.control.health.HealthStatus;
import io.stoker.control.loop.PlanningFailure;
import io.stoker.control.scale.ScalingStatus;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.StateRestorer;
import io.stoker.model.command.Command;
import io.stoker.model.image.StateImage;
import io.stoker.model.level.FeatureLevel;
import io.stoker.scheduler.CyclePause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One controller around its brain: requests and their replies, batches for the journal, the clock,
/// and changes of leadership.
///
/// One thread at a time. A host passes in what has happened, then ends the turn with [#wakeIfDue]
/// and [#flush]. The live controller and the trials run this same class.
///
/// A controller follows until [#lead], and again after [#follow]. It applies committed entries in
/// both states, but only a leader proposes. Each request gets exactly one reply, at the end of a
/// turn: its outcome, `NotLeader` if it is certain never to be committed, or a failure if nobody
/// knows. A new leader's clock starts no earlier than the last entry.
///
/// Below [FeatureLevel#OLDEST_SERVED], as in a new journal, an elected controller first raises the
/// level. It leads once that is committed, and requests wait until then.
///
/// When planning or a command throws, the core builds a new brain from a sound state, and so drops
/// all that the loops had kept. It pauses what failed, so that requests can remove the cause.
public final class ControllerCore {

    /// Longer than a new brain waits for nodes with the usual lease, so that dead ones are still
    /// found.
    public static final long PLANNING_PAUSE_MILLIS = 60_000;

    private static final long RETRY_PAUSE_MILLIS = 1_000;

    /// The process that runs the core. No call may come back into the core before it returns.
    public interface Host {

        /// Starts to append an entry; its end comes to [ControllerCore#appended] or
        /// [ControllerCore#appendFailed].
        ///
        /// @throws IllegalArgumentException when the commands make no entry
        void append(List<Command> entry, long[] requestIds);

        /// Sees every effect. The core itself carries out `Propose`, `Answer` and `WakeAt`.
        void effect(Effect effect);

        /// {@return whether the cluster has other controllers}
        boolean hasPeers();

        /// {@return the sum of the forward steps that took the wall clock past `at`, also while no
        /// controller ran}
        default long clockStepsPast(long at) {
            return 0;
        }

        /// {@return whether an empty, decommissioned node may go} Asked again until it may.
        default boolean logsSaved(int nodeId) {
            return true;
        }

        default CyclePause cyclePause() {
            return CyclePause.NEVER;
        }

        /// {@return a number other than 0 that no other timeline of any journal has}
        long newTimelineId();

        /// The controller leads from now on.
        default void leads(long term) {}

        /// Planning has failed and pauses for [#PLANNING_PAUSE_MILLIS].
        void planningFailed(PlanningFailure bug);
    }

    private final BrainConfig config;
    private final Supplier<SteadyClock> clocks;
    private final Host host;
    private final Proposals proposals;
    private final Map<Long, Reply> requests = new LinkedHashMap<>();
    private final ArrayDeque<Runnable> replies = new ArrayDeque<>();
    private final Consumer<Effect> effects = this::carryOut;
    private final EarlySubmissions early = new EarlySubmissions();
    private final List<Input.Request> beforeRaise = new ArrayList<>();
    private Brain brain;
    private SteadyClock clock;
    private long term;

    /// The journal can only have been replaced while no controller ran, so once is enough.
    private boolean startedTimeline;

    /// When an elected controller next proposes the raise; `Long.MAX_VALUE` unless it waits for
    /// one.
    private long raiseAt = Long.MAX_VALUE;

    private long ledUntilAt;
    private long quietUntil;
    private long nextStepAt;
    private long steppedToAt;
    private long wakeAt = Long.MAX_VALUE;
    private long nextRequestId = 1;

    /// @param maxCommands in one journal entry
    /// @param maxInFlight entries that are not yet committed
    /// @param clocks makes a clock, at the start and at each election
    public ControllerCore(
            BrainConfig config,
            int maxCommands,
            int maxInFlight,
            Supplier<SteadyClock> clocks,
            Host host) {
        this.config = config;
        this.clocks = clocks;
        this.host = host;
        this.proposals = new Proposals(host, maxCommands, maxInFlight);
        this.clock = clocks.get();
        this.brain = new Brain(config, ClusterState.beforeJournal());
    }

    public ClusterState state() {
        return brain.state();
    }

    /// {@return what the autoscaler knows about each service, by name}
    public Map<String, ScalingStatus> scaling() {
        return brain.scaling();
    }

    public HealthStatus health() {
        return brain.health();
    }

    public boolean leading() {
        return brain.leading();
    }

    /// {@return the time for the next input, epoch milliseconds}
    public long now() {
        return clock.now();
    }

    /// {@return how long the host may wait for input; at most a second, because the clock may jump}
    public long idleMillis() {
        return wakeAt == Long.MAX_VALUE
                ? 1_000
                : Math.clamp(clock.millisUntil(Math.max(wakeAt, quietUntil)), 0, 1_000);
    }

    public void tell(long now, Input input) {
        // The host may have read `now` before a step in the same turn.
        brain.step(Math.max(now, steppedToAt), input, effects);
        if (awaitsRaise() && isServed()) {
            beginLead(now);
        }
        if (input instanceof Input.Follow
                || input instanceof Input.Connected one
                        && early.isWaiting()
                        && EarlySubmissions.hasAgent(state(), one.nodeId())) {
            early.end();
            early.due(now).forEach(request -> tell(now, request));
        }
        if (input instanceof Input.Committed done
                && done.command() instanceof Command.StepClock
                && (leading() || clock.heldStepMillis() > 0)) {
            steppedToAt = state().lastAt();
            clock.notBefore(steppedToAt);
            if (leading()) { // The loops' timers and leases are in the old time.
                brain.step(clock.now(), new Input.Lead(term, host.hasPeers()), effects);
            }
        }
    }

    public void request(long now, Command command, Reply reply) {
        long id = nextRequestId++;
        requests.put(id, reply);
        var request = new Input.Request(id, command);
        admit(now, request);
    }

    private void admit(long now, Input.Request request) {
        if (awaitsRaise()) {
            beforeRaise.add(request);
        } else if (!early.keeps(now, request)) {
            tell(now, request);
        }
    }

    /// {@return the answer that a request would get in the present state, which stays as it is}
    public Outcome dryRun(Command command) {
        return leading()
                ? Brain.outcome(state().appliedIndex(), Decider.decide(state(), command))
                : new Outcome.NotLeader();
    }

    /// Replaces the state with a snapshot.
    public void restore(StateImage image) {
        brain = new Brain(config, StateRestorer.restore(image));
    }

    /// Goes on without a command that threw `Invariant.CommandFailure`, and fails its request.
    ///
    /// @param before the state before that command
    public void skip(long now, Input.Committed failed, StateImage before, RuntimeException why) {
        boolean led = brain.leading();
        var machine = new StateMachine(StateRestorer.restore(before));
        machine.skip(failed.command());
        brain = new Brain(config, machine.state());
        reply(failed.requestId(), null, why);
        if (failed.requestId()
                == 0) { // A loop will propose it again, and each recovery stalls the controller.
            quietUntil = clock.now() + RETRY_PAUSE_MILLIS;
        }
        if (failed.command() instanceof Command.CommitPlan) {
            tell(now, new Input.PausePlanning(now + PLANNING_PAUSE_MILLIS));
        }
        if (led) {
            tell(clock.now(), new Input.Lead(term, host.hasPeers()));
        }
    }

    public void lead(long electedIn) {
        if (brain.leading()) {
            ledUntilAt = clock.now();
        }
        // Nothing rests on what a follower's clock showed, which may have been far ahead.
        // A step that the last leader did not journal is kept for this one.
        now();
        if (clock.heldStepMillis() == 0) {
            clock = clocks.get();
            // With peers, the majority's clock covers a step of this one.
            if (term == 0 && !host.hasPeers()) {
                now();
                clock.holdEarlierStep(host.clockStepsPast(state().lastAt()), state().lastAt());
            }
        }
        quietUntil = 0;
        nextStepAt = 0;
        clock.notBefore(Math.max(ledUntilAt, brain.state().lastAt()));
        term = electedIn;
        if (isServed()) {
            beginLead(clock.now());
        } else {
            raiseAt = 0;
        }
    }

    private boolean isServed() {
        return state().featureLevel() >= FeatureLevel.OLDEST_SERVED;
    }

    private boolean awaitsRaise() {
        return raiseAt != Long.MAX_VALUE;
    }

    private void beginLead(long now) {
        boolean led = brain.leading();
        raiseAt = Long.MAX_VALUE;
        tell(now, new Input.Lead(term, host.hasPeers()));
        // Agents learn the timeline when they register, so none may be registered now.
        if (!led && !startedTimeline) {
            if (!host.hasPeers()) {
                early.begin(now, state());
            }
            request(
                    now,
                    new Command.StartTimeline(
                            now, host.newTimelineId(), state().timelines().currentId()),
                    (outcome, _) -> startedTimeline |= outcome instanceof Outcome.Done);
        }
        host.leads(term);
        admitWaiting(now);
    }

    private void admitWaiting(long now) {
        List<Input.Request> waiting = List.copyOf(beforeRaise);
        beforeRaise.clear();
        waiting.forEach(request -> admit(now, request));
    }

    /// Stops leading. Requests that never reached the journal may go to the new leader; the others
    /// are answered when the journal knows their fate.
    public void follow() {
        if (brain.leading() || awaitsRaise()) {
            raiseAt = Long.MAX_VALUE;
            ledUntilAt = clock.now();
            tell(ledUntilAt, new Input.Follow());
            admitWaiting(ledUntilAt);
            wakeAt = Long.MAX_VALUE;
            proposals.withdraw().forEach(id -> reply(id, new Outcome.NotLeader(), null));
        }
    }

    /// An entry is committed.
    public void appended() {
        proposals.appendEnded();
    }

    /// @param maybeCommitted false when the entry is certain never to be committed
    public void appendFailed(long[] requestIds, Throwable why, boolean maybeCommitted) {
        proposals.appendEnded();
        for (long id : requestIds) {
            if (maybeCommitted) {
                reply(id, null, why);
            } else {
                reply(id, new Outcome.NotLeader(), null);
            }
        }
    }

    /// Runs `work` with the replies of this turn, in order.
    public void afterTurn(Runnable work) {
        replies.add(work);
    }

    public void wakeIfDue(long now) {
        early.due(now).forEach(request -> tell(now, request));
        if (now >= raiseAt) {
            raiseAt = now + RETRY_PAUSE_MILLIS;
            // Peers may run the previous release; the journal offers more once all have answered.
            int level = host.hasPeers() ? FeatureLevel.OLDEST_SERVED : FeatureLevel.NEWEST;
            proposals.add(new Command.RaiseFeatureLevel(now, level), 0);
        }
        if (leading() && clock.heldStepMillis() > 0 && now >= nextStepAt) {
            long at = clock.now();
            nextStepAt = at + RETRY_PAUSE_MILLIS;
            proposals.add(new Command.StepClock(at, at + clock.heldStepMillis()), 0);
        }
        if (!isWakeDue(now)) {
            return;
        }
        wakeAt = Long.MAX_VALUE;
        brain.pauseCyclesBy(host.cyclePause());
        brain.awaitLogs(host::logsSaved);
        try {
            tell(now, new Input.Wake());
        } catch (PlanningFailure bug) {
            // The planner would fail on every other controller too. If they all stopped, nobody
            // could cancel the job that causes it.
            host.planningFailed(bug);
            restore(brain.state().image());
            tell(now, new Input.PausePlanning(now + PLANNING_PAUSE_MILLIS));
            tell(clock.now(), new Input.Lead(term, host.hasPeers()));
        }
    }

    /// If the cycle at `now` has placed a large gang, runs `requests` and appends their commands
    /// before the plan, so that they are answered before the gang is applied. To the brain, they
    /// came just before the cycle, and so they must have the time `now`.
    public void beforeLargePlan(long now, Runnable requests) {
        proposals.beforeLargePlan(now, requests, (id, why) -> reply(id, null, why));
    }

    /// Sends this turn's replies and appends its commands. The host updates its views first, so
    /// that a client sees what its reply tells of.
    public void flush() {
        sendReplies();
        proposals.flush((id, why) -> reply(id, null, why));
        sendReplies();
    }

    /// Fails all open requests: the process stops.
    public void abandon(Throwable why) {
        requests.values().forEach(reply -> reply.accept(null, why));
        requests.clear();
    }

    private void sendReplies() {
        while (!replies.isEmpty()) {
            replies.remove().run();
        }
    }

    private void reply(long id, @Nullable Outcome outcome, @Nullable Throwable failure) {
        Reply reply = requests.remove(id);
        if (reply != null) {
            replies.add(() -> reply.accept(outcome, failure));
        }
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Propose e -> proposals.add(e.command(), e.requestId());
            case Effect.Answer e -> reply(e.requestId(), e.outcome(), null);
            case Effect.WakeAt e -> wakeAt = Math.min(wakeAt, e.at());
            case Effect.Send _, Effect.Publish _, Effect.Explain _, Effect.Recorded _ -> {}
        }
        host.effect(effect);
    }

    public boolean isWakeDue(long now) {
        return Math.max(wakeAt, quietUntil) <= now;
    }
}
