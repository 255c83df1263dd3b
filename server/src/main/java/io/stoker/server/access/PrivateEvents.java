package io.stoker.server.access;

import io.stoker.model.event.AccessEvent;
import io.stoker.model.event.CheckpointsDiscarded;
import io.stoker.model.event.DecommissionEvent;
import io.stoker.model.event.Event;
import io.stoker.model.event.FailingNodesChanged;
import io.stoker.model.event.InputAwaited;
import io.stoker.model.event.IssuerUserEvent;
import io.stoker.model.event.JobNumbersSkipped;
import io.stoker.model.event.NamedResultChanged;
import io.stoker.model.event.NodeFaultEvent;
import io.stoker.model.event.PodEvent;
import io.stoker.model.event.PoolEvent;
import io.stoker.model.event.PowerEvent;
import io.stoker.model.event.PriceEvent;
import io.stoker.model.event.ReplacementEvent;
import io.stoker.model.event.ResultChanged;
import io.stoker.model.event.SecretEvent;
import io.stoker.model.event.ServiceEvent;
import io.stoker.model.event.TopologyEvent;
import io.stoker.model.event.TrialReported;
import io.stoker.model.event.UseEvent;
import io.stoker.model.event.UserEvent;
import io.stoker.model.event.WorkflowEvent;
import io.stoker.model.search.TrialReport;
import io.stoker.server.view.Views;

/// Events without their [PrivateFields]. Each switch names every event, and has no default branch,
/// so that the author of a new event decides here what other users see of it.
final class PrivateEvents {

    private final Views all;
    private final PublicReasons reasons;

    PrivateEvents(Views all, PublicReasons reasons) {
        this.all = all;
        this.reasons = reasons;
    }

    Event hidden(Event event) {
        return switch (event) {
            case Event.JobEvent e -> ofJob(e);
            case Event.NodeEvent e -> ofNode(e);
            case ServiceEvent e -> ofService(e);
            case Event.ScheduleChanged e ->
                    new Event.ScheduleChanged(
                            PrivateFields.hidden(e.schedule()), e.nextAt(), e.by());
            case Event.KeyUsed _,
                    Event.KeyForgotten _,
                    Event.FaultOpened _,
                    Event.FaultClosed _,
                    NodeFaultEvent.NodeLeaseExpired _,
                    NodeFaultEvent.NodeAvoided _,
                    Event.QueueChanged _,
                    Event.QueueDeleted _,
                    Event.ScheduleDeleted _,
                    Event.ScheduleRan _,
                    Event.ScheduleSkipped _,
                    Event.ReservationChanged _,
                    Event.ReservationEnded _,
                    PowerEvent.PowerBudgetChanged _,
                    PowerEvent.PowerBudgetDeleted _,
                    Event.PolicyChanged _,
                    Event.GeneratorChanged _,
                    Event.FeatureLevelRaised _,
                    Event.TimelineStarted _,
                    JobNumbersSkipped _,
                    Event.NotificationsRemoved _,
                    DecommissionEvent.DecommissionStarted _,
                    TopologyEvent.TopologySet _,
                    DecommissionEvent.DecommissionCancelled _,
                    PoolEvent.PoolChanged _,
                    PoolEvent.PoolDeleted _,
                    PriceEvent.RateSet _ ->
                    event;
            // GuardedViews shows these to administrators only.
            case AccessEvent.TokenCreated _,
                    AccessEvent.TokenRevoked _,
                    AccessEvent.KeyChanged _,
                    AccessEvent.SigningKeySet _,
                    Event.UsageChanged _,
                    ResultChanged _,
                    NamedResultChanged _,
                    WorkflowEvent _,
                    IssuerUserEvent.IssuerUserLinked _,
                    IssuerUserEvent.IssuerUserUnlinked _,
                    UserEvent.UserGroupsChanged _,
                    UserEvent.UserDisabled _,
                    UserEvent.UserDeleted _,
                    UserEvent.UserEnabled _,
                    SecretEvent.SecretSet _,
                    SecretEvent.SecretDeleted _ ->
                    event;
        };
    }

    private Event ofJob(Event.JobEvent event) {
        return switch (event) {
            case PodEvent e -> ofPods(e);
            case TrialReported e -> new TrialReported(e.jobId(), TrialReport.NONE);
            case ReplacementEvent e -> ofReplacement(e);
            case Event.JobSubmitted e ->
                    new Event.JobSubmitted(
                            e.jobId(), PrivateFields.hidden(e.spec()), e.pausedUntil());
            case Event.WorkerExited e ->
                    new Event.WorkerExited(
                            e.jobId(),
                            e.epoch(),
                            e.rank(),
                            PrivateFields.hidden(e.exit()),
                            e.agoMillis());
            case Event.CheckpointReported e -> withoutReport(e);
            case Event.AttemptEnded e -> withoutMessage(e);
            case Event.JobFinished e -> withoutMessage(e);
            case Event.TaskDiverged _,
                    Event.JobHeld _,
                    Event.JobReleased _,
                    Event.JobResumed _,
                    Event.PriorityChanged _,
                    Event.TimeLimitChanged _,
                    Event.GraceSkipped _,
                    Event.JobReopened _,
                    Event.JobAmended _,
                    Event.QueueOfJobChanged _,
                    Event.NodeSelectorChanged _,
                    Event.RefusedNodesChanged _,
                    FailingNodesChanged _,
                    Event.JobScaled _,
                    Event.JobRightSized _,
                    Event.RecoveryChosen _,
                    Event.DependenciesChanged _,
                    Event.GangClaimed _,
                    Event.ClaimDropped _,
                    Event.DeadlinePromised _,
                    Event.DeadlineAtRisk _,
                    Event.GangPlaced _,
                    Event.GangGrown _,
                    Event.GangShrunk _,
                    Event.WorkerStarted _,
                    Event.JobStarted _,
                    Event.CheckpointAsked _,
                    Event.CheckpointMissed _,
                    CheckpointsDiscarded _,
                    Event.StragglerFound _,
                    UseEvent _,
                    InputAwaited _,
                    Event.AllocationReleased _,
                    Event.JobRequeued _,
                    Event.JobForgotten _ ->
                    event;
        };
    }

    private static Event withoutReport(Event.CheckpointReported e) {
        return new Event.CheckpointReported(
                e.jobId(),
                e.epoch(),
                e.rank(),
                e.number(),
                PrivateFields.hidden(e.report()),
                e.complete(),
                e.why());
    }

    private Event withoutMessage(Event.AttemptEnded e) {
        String text = reasons.ofAttempt(all.job(e.jobId()), e.attempt(), e.cause(), e.message());
        return new Event.AttemptEnded(
                e.jobId(), e.attempt(), e.epoch(), e.cause(), text, e.agoMillis());
    }

    private Event withoutMessage(Event.JobFinished e) {
        String text = reasons.ofJob(all.job(e.jobId()), e.cause(), e.message());
        return new Event.JobFinished(
                e.jobId(),
                e.state(),
                e.cause(),
                e.exitCode(),
                text,
                e.cancelSource(),
                e.agoMillis());
    }

    private static Event ofPods(PodEvent event) {
        return switch (event) {
            case PodEvent.JobReshaped e ->
                    new PodEvent.JobReshaped(
                            e.jobId(), PrivateFields.hidden(e.spec()), e.queueBefore());
            case PodEvent.WorkerLeft _, PodEvent.WorkerMoved _, PodEvent.ProtectionChanged _ ->
                    event;
        };
    }

    private static Event ofReplacement(ReplacementEvent event) {
        return switch (event) {
            case ReplacementEvent.ReplacementRequested e ->
                    new ReplacementEvent.ReplacementRequested(
                            e.jobId(), e.epoch(), PrivateFields.hidden(e.replacement()));
            case ReplacementEvent.ReplacementPlaced e ->
                    new ReplacementEvent.ReplacementPlaced(
                            e.jobId(), e.epoch(), PrivateFields.hidden(e.replacement()));
            case ReplacementEvent.WorkerReplaced e ->
                    new ReplacementEvent.WorkerReplaced(
                            e.jobId(), e.epoch(), PrivateFields.hidden(e.replacement()));
            case ReplacementEvent.ReplacementCancelled e ->
                    new ReplacementEvent.ReplacementCancelled(
                            e.jobId(),
                            e.epoch(),
                            PrivateFields.hidden(e.replacement()),
                            e.reason());
            case ReplacementEvent.GangWaiting _,
                    ReplacementEvent.GangResumed _,
                    ReplacementEvent.JoinReportsBegan _ ->
                    event;
        };
    }

    private static Event ofService(ServiceEvent event) {
        var service = PrivateFields.hidden(event.service());
        return switch (event) {
            case ServiceEvent.ServiceChanged e ->
                    new ServiceEvent.ServiceChanged(
                            service,
                            e.by().isEmpty() ? PublicReasons.ofService(service) : e.summary(),
                            e.by(),
                            e.failure());
            case ServiceEvent.ReplicasAdded e ->
                    new ServiceEvent.ReplicasAdded(service, e.jobIds(), e.avoidNodes());
            case ServiceEvent.LoadRecorded e -> new ServiceEvent.LoadRecorded(service, e.bin());
            case ServiceEvent.ServiceDeleted e -> new ServiceEvent.ServiceDeleted(service, e.by());
        };
    }

    private static Event ofNode(Event.NodeEvent event) {
        return switch (event) {
            case Event.NodeJoined _,
                    Event.NodeReturned _,
                    Event.NodeMoved _,
                    Event.NodeTestChanged _,
                    Event.NodeTestRemoved _,
                    Event.NodeSuspected _,
                    Event.NodeCleared _,
                    Event.NodeLeaseChanged _,
                    Event.NodeLost _,
                    Event.NodeDrained _,
                    Event.DrainDeferred _,
                    Event.DeferredDrainCancelled _,
                    Event.NodeUndrained _,
                    Event.ForeignUseChanged _,
                    Event.NodeRemoved _,
                    Event.NodeSuspended _,
                    Event.NodeForgotten _ ->
                    event;
        };
    }
}
