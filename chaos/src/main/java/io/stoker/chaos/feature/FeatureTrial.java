package io.stoker.chaos.feature;

import io.stoker.chaos.CommandKinds;
import io.stoker.chaos.Verdict;
import io.stoker.chaos.Violation;
import io.stoker.chaos.check.Check;
import io.stoker.chaos.oracle.Capacity;
import io.stoker.chaos.oracle.ProgressOracle;
import io.stoker.chaos.script.Step;
import io.stoker.control.Effect;
import io.stoker.control.Input;
import io.stoker.control.state.Forks;
import io.stoker.model.command.Command;
import io.stoker.model.event.Event;
import io.stoker.model.level.FeatureLevel;
import io.stoker.scheduler.CycleReport;
import io.stoker.simulator.shell.Observer;
import io.stoker.simulator.shell.Scenario;
import io.stoker.simulator.shell.SimulatedCluster;
import io.stoker.simulator.shell.World;
import io.stoker.simulator.workload.ArrivalSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One run of a script under all checks.
public final class FeatureTrial implements Observer {

    private static final long START_AT = SimulatedCluster.START_AT;
    private static final long HOUR = 60 * Check.MINUTE;
    private static final int MAX_HOURS = 72;
    private static final int MAX_INPUTS = 50_000;

    /// Off the full second, at which steps happen.
    private static final long FIRST_INSPECTION_MILLIS = 30_613;

    /// Hears the leader's effects, with milliseconds since the start.
    public interface Trace {
        Trace NONE = (_, _) -> {};

        void effect(long millis, Effect effect);
    }

    private final Trace trace;
    private final CommandKinds commands = new CommandKinds();
    private final Agenda agenda = new Agenda();
    private final Agents agents = new Agents(agenda);
    private final List<Check> checks = new ArrayList<>();
    private @Nullable SimulatedCluster cluster;
    private long jobEventAt = START_AT;
    private int inputs;

    private FeatureTrial(Trace trace) {
        this.trace = trace;
    }

    public static Verdict run(World world, ArrivalSource workload, List<Step> steps, Trace trace) {
        var trial = new FeatureTrial(trace);
        Optional<String> violation =
                Violation.of(() -> trial.play(SetUpSteps.scenario(world, workload, steps), steps));
        if (trial.cluster instanceof SimulatedCluster ran) {
            return new Verdict(
                    violation,
                    ran.now() - START_AT,
                    ran.journalEntries(),
                    ran.state().digest(),
                    trial.commands.made());
        }
        return Verdict.invalid(violation.orElseThrow());
    }

    private void play(Scenario scenario, List<Step> steps) {
        Optional<Step> upgrade =
                steps.stream().filter(step -> step.word(0).equals("upgrade-from")).findFirst();
        int level = upgrade.map(FeatureTrial::releasedLevel).orElse(FeatureLevel.NEWEST);
        var running = new SimulatedCluster(scenario, this, level);
        Forks.setLive(running.state(), true);
        cluster = running;
        checks.addAll(Check.all(running.state(), scenario.world()));
        upgrade.ifPresent(step ->
                agenda.add(
                        START_AT + 1_000 * step.seconds(),
                        () ->
                                running.ask(
                                        new Command.RaiseFeatureLevel(
                                                running.now(), FeatureLevel.NEWEST))));
        var operator = new OperatorSteps(new Client(running, agenda), agents, scenario);
        steps.forEach(
                step -> agenda.add(START_AT + 1_000 * step.seconds(), () -> operator.run(step)));
        long lastStepAt =
                START_AT + 1_000 * steps.stream().mapToLong(Step::seconds).max().orElse(0);
        for (long at = START_AT + FIRST_INSPECTION_MILLIS;
                !isOver(running, scenario);
                at += inspectionGap(at)) {
            inputs = 0;
            agenda.runUntil(at, running);
            var oracle = new ProgressOracle(Capacity.of(running.state(), running.now()));
            checks.forEach(check -> check.inspect(running.now(), running.state(), oracle));
            if (at > lastStepAt + MAX_HOURS * HOUR) {
                throw new Violation(
                        "never-ends: work is left " + MAX_HOURS + " hours after the last step");
            }
        }
        checks.forEach(check -> check.end(running.now(), running.state()));
    }

    private static int releasedLevel(Step upgrade) {
        if (upgrade.number(1) < FeatureLevel.OLDEST_SERVED
                || upgrade.number(1) >= FeatureLevel.NEWEST) {
            throw upgrade.invalid(
                    "a level from %d to %d"
                            .formatted(FeatureLevel.OLDEST_SERVED, FeatureLevel.NEWEST - 1));
        }
        return upgrade.number(1);
    }

    private long inspectionGap(long now) {
        return (now - jobEventAt < 10 * Check.MINUTE ? 2 : 10) * Check.MINUTE;
    }

    private boolean isOver(SimulatedCluster running, Scenario scenario) {
        boolean allEnded = running.state().jobCount() == running.state().finishedCount();
        return agenda.isEmpty()
                && running.arrived() == scenario.arrivals().count()
                && !running.serving().active()
                && running.fleet().liveWorkers() == 0
                && running.now() - jobEventAt > (allEnded ? HOUR : 2 * HOUR);
    }

    @Override
    public void input(long now, Input input) {
        if (++inputs > MAX_INPUTS) {
            throw new Violation(
                    "retry-without-backoff: %d inputs between two inspections, the last %.200s"
                            .formatted(inputs, input));
        }
        if (input instanceof Input.Committed entry) {
            commands.committed(entry.command());
        }
        agents.remember(input);
        if (cluster instanceof SimulatedCluster running) {
            checks.forEach(check -> check.input(now, input, running.state()));
        }
    }

    @Override
    public void effect(long now, Effect effect) {
        trace.effect(now - START_AT, effect);
        if (cluster instanceof SimulatedCluster running) {
            agents.answer(effect, running);
            checks.forEach(check -> check.effect(now, effect, running.state()));
        }
    }

    @Override
    public void event(long at, Event event) {
        commands.tookEffect();
        if (event instanceof Event.JobEvent) {
            jobEventAt = at;
        }
        if (cluster instanceof SimulatedCluster running) {
            checks.forEach(check -> check.event(at, event, running.state()));
        }
    }

    @Override
    public void advance(long at) {}

    @Override
    public void explained(CycleReport report) {}
}
