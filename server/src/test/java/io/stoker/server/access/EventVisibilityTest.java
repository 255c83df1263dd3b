package io.stoker.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.model.access.AccessRole;
import io.stoker.model.access.User;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.Realm;
import io.stoker.model.command.Command;
import io.stoker.model.cost.Rate;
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
import io.stoker.model.node.NodeLocations;
import io.stoker.model.pool.Pool;
import io.stoker.model.pool.PoolSpec;
import io.stoker.model.pool.PoolStatus;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.result.JobResult;
import io.stoker.model.result.NamedResult;
import io.stoker.model.service.Service;
import io.stoker.model.service.ServiceSpec;
import io.stoker.model.service.ServiceStatus;
import io.stoker.model.usage.UsageEntry;
import io.stoker.model.workflow.WorkflowRun;
import io.stoker.server.http.TestCluster;
import io.stoker.server.view.Views;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Which events a caller who is bound to one queue may see.
class EventVisibilityTest {
    private static final Identity TENANT =
            new Identity("ada", AccessRole.ADMIN, List.of("research"), "", 0, 0);

    private static final List<Event> SHOWN =
            List.of(
                    new Event.JobHeld(1, "ada"),
                    new Event.KeyUsed(new Command.IdempotencyKey("ada/k", 1), 1),
                    new Event.QueueDeleted("research/old", "root"),
                    new DecommissionEvent.DecommissionCancelled("n1", "root"),
                    new TopologyEvent.TopologySet(NodeLocations.NONE, "root"),
                    new PriceEvent.RateSet(
                            Rate.ENERGY, new Rate.Period(0, Optional.empty()), "root"),
                    new PoolEvent.PoolDeleted(
                            new Pool(
                                    new PoolSpec(
                                            "gpu",
                                            Realm.REAL,
                                            0,
                                            1,
                                            List.of(),
                                            "up",
                                            "down",
                                            Optional.empty(),
                                            PoolSpec.Times.DEFAULT,
                                            false),
                                    1,
                                    PoolStatus.NEW),
                            "root"),
                    new Event.NodeSuspected(0),
                    new NodeFaultEvent.NodeLeaseExpired(0),
                    new Event.FaultClosed(1, "root"),
                    new Event.ReservationEnded("talk", ""),
                    new PowerEvent.PowerBudgetDeleted(Level.CLUSTER, "", "root"),
                    new JobNumbersSkipped(9, "n1"),
                    new Event.FeatureLevelRaised(2));

    private static final List<Event> HIDDEN =
            List.of(
                    new Event.JobHeld(2, "bo"),
                    new Event.KeyUsed(new Command.IdempotencyKey("bo/k", 1), 2),
                    new Event.KeyUsed(new Command.IdempotencyKey("bo/schedule", 1), 0),
                    new Event.KeyForgotten("bo/k"),
                    new NamedResultChanged(new NamedResult("bo", "model", List.of(), 0, List.of())),
                    new ResultChanged(JobResult.empty(1, JobSpec.named("job"), 0)),
                    new WorkflowEvent.RunChanged(
                            new WorkflowRun(
                                    1,
                                    "w",
                                    "bo",
                                    0,
                                    0,
                                    List.of(
                                            new WorkflowRun.Step(
                                                    "a",
                                                    1,
                                                    0,
                                                    "default",
                                                    List.of(),
                                                    WorkflowRun.Outcome.OPEN,
                                                    Optional.empty(),
                                                    0)))),
                    new Event.QueueDeleted("researchers", "root"),
                    new Event.ScheduleDeleted("nightly", "bo"),
                    new Event.ScheduleRan("nightly", 1, 2, 3),
                    new ServiceEvent.ServiceDeleted(
                            new Service(
                                    ServiceSpec.of(JobSpec.named("chat")),
                                    1,
                                    List.of(),
                                    1,
                                    List.of(),
                                    ServiceStatus.NEW,
                                    "",
                                    ""),
                            "bo"),
                    new IssuerUserEvent.IssuerUserUnlinked("bo", "root"),
                    new UserEvent.UserEnabled(User.named("bo"), "root"),
                    new Event.UsageChanged(new UsageEntry.Spent("id", 0, 1), false),
                    new SecretEvent.SecretDeleted("bo", "hub", "bo"),
                    new AccessEvent.TokenRevoked("id", "bo", "root"));

    @Test
    void aTenantSeesItsOwnQueueAndTheSharedHardware() {
        try (TestCluster cluster = new TestCluster()) {
            cluster.ask(at -> new Command.PutQueue(at, new QueueSpec("research", false), "root"));
            for (String queue : List.of("research", "default")) {
                JobSpec job = JobSpec.named("job").withQueue(queue);
                cluster.ask(at -> new Command.SubmitJob(at, job, Optional.empty()));
            }
            Caller caller = new Caller();
            Views views =
                    new GuardedViews(
                            cluster.controller().views(),
                            caller,
                            new UserGroups(cluster.controller()));

            assertThat(SHOWN).allMatch(event -> caller.as(TENANT, () -> views.shows(event)));
            assertThat(HIDDEN)
                    .noneMatch(event -> caller.as(TENANT, () -> views.shows(event)))
                    .allMatch(event -> caller.as(Identity.ANYBODY, () -> views.shows(event)));
        }
    }

    @Test
    void everyFamilyOfEventsHasAnExampleHere() {
        assertThat(Event.class.getPermittedSubclasses())
                .allMatch(family ->
                        SHOWN.stream().anyMatch(family::isInstance)
                                || HIDDEN.stream().anyMatch(family::isInstance));
    }
}
