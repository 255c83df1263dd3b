package io.stoker.control.decide;

import io.stoker.control.bounds.Invariant;
import io.stoker.control.bounds.Limits;
import io.stoker.control.repair.NodeTestProgress;
import io.stoker.control.state.Attempt;
import io.stoker.control.state.ClockStep;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Evolver;
import io.stoker.model.command.ChangeJobs;
import io.stoker.model.command.Command;
import io.stoker.model.command.Rejection;
import io.stoker.model.event.Event;
import io.stoker.model.plan.GangPlacement;
import io.stoker.model.plan.Resize;
import io.stoker.scheduler.rule.Rules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Turns the journal into cluster state, one command at a time. The same commands in the same order
/// give equal states on every replica and in the simulator.
public final class StateMachine {

    /// Spreads a large surplus over several commands.
    private static final int MAX_KEYS_FORGOTTEN = 2_000;

    private final ClusterState state;

    /// @param state what to start from; this machine is its only writer from now on
    public StateMachine(ClusterState state) {
        this.state = state;
    }

    /// {@return the state after the last applied command}
    public ClusterState state() {
        return state;
    }

    /// Applies the next entry of the journal.
    ///
    /// @param index place in the journal: exactly one past the last applied
    /// @param command the entry
    /// @return what was decided; its events are part of the state
    /// @throws Invariant.Violation when `index` skips or repeats; its subclass `CommandFailure`
    ///   when the command throws
    public Decision apply(long index, Command command) {
        Invariant.require(
                index == state.appliedIndex() + 1,
                "I7: entry %d, expected %d",
                index,
                state.appliedIndex() + 1);
        Decision decision;
        try {
            long at = begin(command);
            if (command instanceof Command.StepClock step) {
                ClockStep.apply(state, step.toAt());
                at = state.lastAt();
            }
            decision =
                    command instanceof Command.CommitPlan plan
                            ? withEnds(at, plan, withReplacements(at, plan, place(at, plan)))
                            : decide(at, command);
            decision = withInputs(at, withVersions(at, withNodeTests(at, decision)));
            decision = state.workflows().isEmpty() ? decision : withWorkflows(at, decision);
        } catch (RuntimeException bug) {
            throw new Invariant.CommandFailure(bug);
        }
        Evolver.applied(state, index);
        return decision;
    }

    /// Counts the next command as applied, without any effect but its time. For one that has failed
    /// on another copy of this state.
    public void skip(Command command) {
        begin(command);
        Evolver.applied(state, state.appliedIndex() + 1);
    }

    private long begin(Command command) {
        // Leaders' clocks may differ; time in the state never runs backwards.
        long at = Math.max(command.at(), state.lastAt());
        Evolver.begin(state, at);
        return at;
    }

    private Decision decide(long at, Command command) {
        Decision decision;
        if (command instanceof ChangeJobs set) {
            decision = changeEach(at, set);
        } else {
            decision = Decider.decide(state, command);
            if (command instanceof Command.FreeMemory && decision.rejection().isEmpty()) {
                return freeMemory(at);
            }
            evolve(at, decision.events());
        }
        return withConsequences(at, withReplacements(at, command, withNodeTests(at, decision)));
    }

    private Decision changeEach(long at, ChangeJobs set) {
        var events = new ArrayList<Event>();
        var refused = new TreeMap<Long, Rejection>();
        for (Command part : set.parts()) {
            Decision decision = Decider.decide(state, part);
            add(at, decision.events(), events);
            decision.rejection().ifPresent(why -> refused.put(ChangeJobs.jobOf(part), why));
        }
        return new Decision(events, Optional.empty(), 0, false, refused);
    }

    /// A victim that may not be requeued ends with the plan.
    private Decision withEnds(long at, Command.CommitPlan plan, Decision decision) {
        return !plan.plan().evictions().isEmpty()
                        && decision.events().stream().anyMatch(Event.JobFinished.class::isInstance)
                ? withConsequences(at, decision)
                : decision;
    }

    private Decision withConsequences(long at, Decision decision) {
        boolean surplus = state.finishedCount() > Limits.FINISHED_JOBS_KEPT;
        boolean follows = othersMayFollow();
        if (!surplus && !follows) {
            return decision;
        }
        var all = new ArrayList<Event>(decision.events().size() + 2);
        all.addAll(decision.events());
        if (follows) {
            add(at, ArrayDecisions.follow(state, all), all);
            add(at, DependencyDecisions.follow(state, at, all), all);
            add(at, ArrayDecisions.free(state, at, all), all);
            add(at, ClaimDecisions.follow(state, all), all);
        }
        add(at, JobEnds.surplus(state), all);
        if (all.size() == decision.events().size()) {
            return decision;
        }
        return decision.withEvents(all);
    }

    /// Forgets ended jobs and keys that exceed their bytes.
    private Decision freeMemory(long at) {
        var all = new ArrayList<Event>();
        List<Event> next;
        do {
            next = JobEnds.surplusBytes(state);
            add(at, next, all);
        } while (!next.isEmpty());
        for (int i = 0; i < MAX_KEYS_FORGOTTEN && state.surplusKey().isPresent(); i++) {
            add(at, List.of(new Event.KeyForgotten(state.surplusKey().get().key().key())), all);
        }
        return Decision.done(all, 0);
    }

    /// Applies what follows for open replacements from events that are applied already.
    private Decision withReplacements(long at, Command command, Decision decision) {
        List<Attempt> affected = ReplacementProgress.affected(state, decision.events());
        if (affected.isEmpty()) {
            return decision;
        }
        var all = new ArrayList<>(decision.events());
        for (Attempt attempt : affected) {
            List<Event> next;
            do {
                next = LateExits.backdate(state, command, ReplacementProgress.next(state, attempt));
                add(at, next, all);
            } while (!next.isEmpty());
        }
        return decision.withEvents(all);
    }

    /// Begins a version for each job with the key `result` that has completed.
    private Decision withVersions(long at, Decision decision) {
        List<Event> all = decision.events();
        for (Event event : decision.events()) {
            if (event instanceof Event.JobFinished e
                    && NamedResultDecisions.ofFinished(state, e.jobId(), at).orElse(null)
                            instanceof Event saved) {
                all = new ArrayList<>(all);
                add(at, List.of(saved), all);
            }
        }
        return all == decision.events() ? decision : decision.withEvents(all);
    }

    /// Lets jobs wait for inputs, or go on. A job that fails for a deleted one may release others.
    private Decision withInputs(long at, Decision decision) {
        if (!state.results().mayDelayReaders(state)) {
            return decision;
        }
        var all = new ArrayList<>(decision.events());
        for (List<Event> news = decision.events(); !news.isEmpty(); ) {
            var next = new ArrayList<Event>();
            for (long reader : ResultDecisions.readersAffected(state, news)) {
                add(at, ResultDecisions.review(state, reader), next);
            }
            news = next.isEmpty() ? next : withConsequences(at, Decision.done(next, 0)).events();
            all.addAll(news);
        }
        return decision.withEvents(all);
    }

    /// The end of a step may skip others or begin a rollout, which has consequences of its own.
    private Decision withWorkflows(long at, Decision decision) {
        var all = new ArrayList<>(decision.events());
        for (List<Event> news = decision.events(); !news.isEmpty(); ) {
            var next = new ArrayList<Event>();
            new WorkflowProgress(state, at, events -> add(at, events, next)).follow(news);
            news =
                    next.isEmpty()
                            ? next
                            : withInputs(at, withConsequences(at, Decision.done(next, 0))).events();
            all.addAll(news);
        }
        return decision.withEvents(all);
    }

    /// Applies what follows for node tests in the same entry, so that no job starts in between.
    private Decision withNodeTests(long at, Decision decision) {
        List<Event> next = NodeTestProgress.next(state, decision.events());
        if (next.isEmpty()) {
            return decision;
        }
        var all = new ArrayList<>(decision.events());
        while (!next.isEmpty()) {
            add(at, next, all);
            next = NodeTestProgress.next(state, next);
        }
        return decision.withEvents(all);
    }

    private void evolve(long at, List<Event> events) {
        for (int i = 0; i < events.size(); i++) {
            Evolver.evolve(state, at, events.get(i));
        }
    }

    /// {@return whether what a command does to one job may have consequences for others}
    private boolean othersMayFollow() {
        return !state.arrays().isEmpty()
                || !state.waits().isEmpty()
                || !state.scheduling().claims().isEmpty();
    }

    private void add(long at, List<Event> more, List<Event> all) {
        for (Event event : more) {
            Evolver.evolve(state, at, event);
            all.add(event);
        }
    }

    /// The same for the most frequent plan, which starts one gang.
    private Decision placeOne(Rules rules, long at, GangPlacement gang) {
        Decision decision = AttemptDecisions.place(state, rules, at, gang);
        evolve(at, decision.events());
        return decision.rejection().isEmpty()
                ? decision
                : new Decision(
                        decision.events(),
                        decision.rejection(),
                        0,
                        false,
                        new TreeMap<>(
                                Collections.singletonMap(
                                        gang.jobId(), decision.rejection().get())));
    }

    // Gangs are admitted one by one against the state the earlier ones leave behind; a gang that no
    // longer holds costs itself, not its neighbours.
    private Decision place(long at, Command.CommitPlan plan) {
        Rules rules = state.rules();
        Map<Long, Rejection> limited = PlanLimits.refusals(state, plan.plan());
        if (limited.isEmpty() && plan.plan().onlyStarts() && plan.plan().placements().size() == 1) {
            return placeOne(rules, at, plan.plan().placements().getFirst());
        }
        var events = new ArrayList<Event>(plan.plan().placements().size());
        var refused = new LinkedHashMap<Long, Rejection>();
        for (GangPlacement gang : plan.plan().placements()) {
            Decision decision =
                    unless(
                            limited,
                            gang.jobId(),
                            () -> AttemptDecisions.place(state, rules, at, gang));
            add(at, decision.events(), events);
            decision.rejection().ifPresent(why -> refused.put(gang.jobId(), why));
        }
        // Places may be kept where workers stand that have been told to leave.
        for (Resize resize : ResizeDecisions.shrinksFirst(plan.plan())) {
            Decision decision =
                    unless(
                            limited,
                            resize.jobId(),
                            () -> ResizeDecisions.decide(state, at, resize));
            add(at, decision.events(), events);
            decision.rejection().ifPresent(why -> refused.put(resize.jobId(), why));
        }
        List<ClaimDecisions.Group> groups = ClaimDecisions.groups(plan.plan());
        List<Event> together =
                limited.isEmpty() ? ClaimDecisions.admitTogether(state, groups) : List.of();
        add(at, together, events);
        for (int i = 0; together.isEmpty() && i < groups.size(); i++) {
            ClaimDecisions.Group group = groups.get(i);
            Decision decision =
                    unless(limited, group.jobId(), () -> ClaimDecisions.admit(state, group));
            add(at, decision.events(), events);
            decision.rejection()
                    .ifPresent(why -> group.jobs().forEach(job -> refused.put(job, why)));
        }
        return new Decision(events, refused.values().stream().findFirst(), 0, false, refused);
    }

    private static Decision unless(
            Map<Long, Rejection> refused, long jobId, Supplier<Decision> decide) {
        return refused.get(jobId) instanceof Rejection why ? Decision.refused(why) : decide.get();
    }
}
