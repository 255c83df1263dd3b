package io.stoker.control.state;

import io.stoker.model.event.AccessEvent;
import io.stoker.model.event.DecommissionEvent;
import io.stoker.model.event.Event;
import io.stoker.model.event.IssuerUserEvent;
import io.stoker.model.event.JobNumbersSkipped;
import io.stoker.model.event.NamedResultChanged;
import io.stoker.model.event.NodeFaultEvent;
import io.stoker.model.event.PoolEvent;
import io.stoker.model.event.PowerEvent;
import io.stoker.model.event.PriceEvent;
import io.stoker.model.event.ResultChanged;
import io.stoker.model.event.SecretEvent;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.event.TopologyEvent;
import io.stoker.model.event.UserEvent;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.image.StateImage.KeyImage;
import java.util.Optional;

/// Applies events to the state: changes, and chooses nothing. An event that reaches this point
/// always applies; one that cannot is a [Invariant.Violation].
public final class Evolver {

    private Evolver() {}

    /// Moves the state's clock to the time of the entry that is about to be applied.
    public static void begin(ClusterState state, long at) {
        state.lastAt = at;
        state.scheduling.clock(at);
    }

    public static void applied(ClusterState state, long index) {
        state.appliedIndex = index;
    }

    public static void evolve(ClusterState state, long at, Event event) {
        switch (event) {
            // The cases are tried in turn, so the most frequent comes first.
            case Event.JobEvent e -> {
                JobEvolver.evolve(state, at, e);
                state.notifications.observe(state, at, e);
            }
            case NodeFaultEvent.NodeLeaseExpired e ->
                    NodeEvolver.node(state, e.nodeId()).leaseExpiredAt = at;
            case NodeFaultEvent.NodeAvoided _ -> {}
            case Event.NodeEvent e -> NodeEvolver.evolve(state, at, e);
            case Event.FaultOpened e -> state.faults.opened(state, at, e);
            case Event.FaultClosed e -> state.faults.closed(state, at, e);
            case Event.KeyUsed e ->
                    state.keys.put(e.key().key(), new KeyImage(e.key(), e.jobId(), at));
            case Event.KeyForgotten e -> state.keys.remove(e.key());
            case Event.QueueChanged e -> {
                state.queues.put(e.queue().name(), e.queue());
                state.scheduling.define(e.queue());
                state.waiting.queuesChanged(state);
                state.placementsChanged();
            }
            case Event.QueueDeleted e -> {
                state.queues.remove(e.name());
                state.scheduling.forget(e.name());
                state.waiting.queuesChanged(state);
                state.placementsChanged();
            }
            case Event.PolicyChanged e -> {
                state.policy = e.policy();
                state.scheduling.setPolicy(e.policy());
                state.placementsChanged();
            }
            case TopologyEvent.TopologySet e -> state.topology.store(state, e.locations());
            case UserEvent e -> state.users.evolve(state, e.user());
            case Event.UsageChanged e -> state.tokenUsage.evolve(state, e);
            case ResultChanged e -> ResultEvolver.changed(state, e.result());
            case NamedResultChanged e -> state.namedResults.changed(state, e.result());
            case WorkflowEvent e -> state.workflows.evolve(state, e);
            case SecretEvent e -> state.secrets.evolve(state, e);
            case IssuerUserEvent e -> state.issuerUsers.evolve(state, e);
            case DecommissionEvent e -> state.decommissions.evolve(state, e);
            case PriceEvent.RateSet e -> state.rates.evolve(state, e);
            case PoolEvent e -> state.pools.evolve(state, e);
            case ServiceEvent e -> state.services.evolve(state, e);
            case Event.ScheduleEvent e -> state.schedules.evolve(state.featureLevel, e);
            case PowerEvent e -> state.powerBudgets.evolve(state, e);
            case AccessEvent.TokenCreated e -> state.tokens.put(e.token().id(), e.token());
            case AccessEvent.KeyChanged e -> state.tokens.put(e.token().id(), e.token());
            case AccessEvent.TokenRevoked e -> state.tokens.remove(e.id());
            case AccessEvent.SigningKeySet e -> state.signingKey = Optional.of(e.key());
            case Event.NotificationsRemoved e -> e.ids().forEach(state.notifications::remove);
            case JobNumbersSkipped e -> state.nextJobId = e.nextJobId();
            case Event.TimelineStarted e -> state.timelines.store(state, e.timeline());
            case Event.FeatureLevelRaised e -> {
                ShellTextMigration.levelRises(state, e.level());
                ResultEvolver.levelRises(state, e.level());
                state.setFeatureLevel(e.level());
            }
            case Event.ReservationEvent e -> state.reservations.evolve(state, e);
            case Event.GeneratorChanged e -> state.generator = e.generator();
        }
    }
}
