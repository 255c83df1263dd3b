package io.stoker.server.shell;

import io.stoker.model.Event;

/// Says which job an event is about.
public final class EventJobs {

    private EventJobs() {}

    /// {@return the job that the event is about, -1 for none}
    public static long of(Event event) {
        return switch (event) {
            case Event.JobSubmitted e -> e.jobId();
            case Event.TaskDiverged e -> e.jobId();
            case Event.KeyUsed e -> e.jobId() == 0 ? -1 : e.jobId();
            case Event.JobHeld e -> e.jobId();
            case Event.JobReleased e -> e.jobId();
            case Event.JobResumed e -> e.jobId();
            case Event.PriorityChanged e -> e.jobId();
            case Event.JobScaled e -> e.jobId();
            case Event.DependenciesChanged e -> e.jobId();
            case Event.GangClaimed e -> e.jobId();
            case Event.ClaimDropped e -> e.jobId();
            case Event.DeadlinePromised e -> e.jobId();
            case Event.DeadlineAtRisk e -> e.jobId();
            case Event.GangPlaced e -> e.jobId();
            case Event.GangGrown e -> e.jobId();
            case Event.GangShrunk e -> e.jobId();
            case Event.WorkerStarted e -> e.jobId();
            case Event.JobStarted e -> e.jobId();
            case Event.WorkerExited e -> e.jobId();
            case Event.CheckpointReported e -> e.jobId();
            case Event.CheckpointAsked e -> e.jobId();
            case Event.CheckpointMissed e -> e.jobId();
            case Event.StragglerFound e -> e.jobId();
            case Event.AttemptEnded e -> e.jobId();
            case Event.AllocationReleased e -> e.jobId();
            case Event.JobRequeued e -> e.jobId();
            case Event.JobFinished e -> e.jobId();
            case Event.JobForgotten e -> e.jobId();
            case Event.ScheduleRan e -> e.jobId();
            case Event.KeyForgotten _,
                    Event.NodeJoined _,
                    Event.NodeReturned _,
                    Event.NodeSuspected _ ->
                    -1;
            case Event.NodeCleared _,
                    Event.NodeLost _,
                    Event.NodeDrained _,
                    Event.NodeUndrained _ ->
                    -1;
            case Event.NodeRemoved _,
                    Event.FaultOpened _,
                    Event.FaultClosed _,
                    Event.QueueChanged _,
                    Event.QueueDeleted _ ->
                    -1;
            case Event.ScheduleChanged _, Event.ScheduleDeleted _, Event.ScheduleSkipped _ -> -1;
            case Event.PowerBudgetChanged _, Event.PowerBudgetDeleted _ -> -1;
            case Event.ReservationChanged _, Event.ReservationEnded _ -> -1;
            case Event.TokenCreated _, Event.TokenRevoked _, Event.SigningKeySet _ -> -1;
            case Event.FeatureLevelRaised _, Event.NodeLeaseChanged _ -> -1;
            case Event.PolicyChanged _, Event.GeneratorChanged _ -> -1;
        };
    }
}
