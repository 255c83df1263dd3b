package io.stoker.chaos.check;

import io.stoker.chaos.oracle.ProgressOracle;
import io.stoker.control.Effect;
import io.stoker.control.Input;
import io.stoker.control.state.ArrayProgress;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Job;
import io.stoker.model.event.Event;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.PowerEvent;
import io.stoker.simulator.shell.World;
import java.util.List;

/// Watches a feature trial. The state is the leader's, and only for reading.
public interface Check {

    long MINUTE = 60_000;

    static List<Check> all(ClusterState state, World world) {
        return List.of(
                new ReplayCheck(state),
                new LevelCheck(),
                new PlanCheck(),
                new PlacementCheck(),
                new HardwareCheck(),
                new CardCheck(),
                new AdmissionCheck(),
                new SubtreeCheck(),
                new GuaranteeCheck(),
                new ShareCheck(),
                new OwnerCheck(),
                new ProbationCheck(),
                new ProgressCheck(world),
                new StarvationCheck(),
                new PreemptionCheck(),
                new AgeCheck(),
                new InputCheck(),
                new WorkflowCheck(),
                new SearchCheck(),
                new QuietCheck(),
                new SurvivorCheck(),
                new RoleCheck(),
                new ServiceCheck(),
                new PausedGatewayCheck(),
                new TokenUsageCheck(),
                new RestartCheck());
    }

    /// The leader is about to take an input.
    default void input(long now, Input input, ClusterState state) {}

    default void effect(long now, Effect effect, ClusterState state) {}

    /// The state includes all events of this event's journal entry.
    default void event(long now, Event event, ClusterState state) {}

    /// Called every few virtual minutes.
    default void inspect(long now, ClusterState state, ProgressOracle oracle) {}

    /// No job has run for an hour or more, and no step is left.
    default void end(long now, ClusterState state) {}

    /// {@return whether a check that reads the whole cluster runs now: always, but in a trial at
    /// size only for one number in a hundred}
    static boolean samples(ClusterState state, long number) {
        return state.nextNodeId() < 100 || number % 100 == 0;
    }

    static String describe(Job job, ClusterState state) {
        long id =
                job.tasks() instanceof ArrayProgress tasks && tasks.count() > 0
                        ? tasks.first(0)
                        : job.id();
        return "job %d (%s%s)"
                .formatted(
                        job.id(),
                        job.spec().name(),
                        state.pending().reasonFor(id).map(why -> ", " + why).orElse(""));
    }

    /// {@return whether the event changes where jobs may run}
    static boolean changesRules(Event event) {
        return event instanceof Event.NodeEvent
                || event instanceof Event.FaultEvent
                || event instanceof Event.QueueEvent
                || event instanceof Event.ReservationEvent
                || event instanceof PowerEvent
                || event instanceof Event.PolicyChanged
                || event instanceof Event.TimeLimitChanged
                || event instanceof Event.QueueOfJobChanged
                || event instanceof Event.JobAmended
                || event instanceof PodEvent.JobReshaped
                || event instanceof Event.NodeSelectorChanged;
    }
}
