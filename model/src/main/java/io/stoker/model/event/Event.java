package io.stoker.model.event;

import io.stoker.model.Cause;
import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.JobState;
import io.stoker.model.WorkerExit;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.Checkpoints;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.command.Command;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.FaultReport;
import io.stoker.model.identity.Resource;
import io.stoker.model.identity.Subject;
import io.stoker.model.identity.Timeline;
import io.stoker.model.image.SuspendedNode;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.ForeignUse;
import io.stoker.model.node.NodeLease;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.node.NodeTestStatus;
import io.stoker.model.plan.Promise;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reason.CancelSource;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.recovery.Recovery;
import io.stoker.model.reservation.ReservationImage;
import io.stoker.model.schedule.ScheduleSpec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// One change of the state, in the past tense. Views, metrics, history and loops learn of the
/// cluster from events alone. A new family of events gets a file of its own.
public sealed interface Event
        permits Event.JobEvent,
                Event.KeyEvent,
                Event.NodeEvent,
                NodeFaultEvent,
                Event.FaultEvent,
                Event.QueueEvent,
                Event.ScheduleEvent,
                Event.ReservationEvent,
                PowerEvent,
                AccessEvent,
                Event.UsageChanged,
                Event.ClusterEvent,
                IssuerUserEvent,
                UserEvent,
                SecretEvent,
                ResultChanged,
                NamedResultChanged,
                WorkflowEvent,
                DecommissionEvent,
                TopologyEvent,
                PoolEvent,
                PriceEvent,
                JobNumbersSkipped,
                ServiceEvent {

    /// {@return what the event is about}
    Subject subject();

    /// An event of one job.
    sealed interface JobEvent extends Event
            permits JobSubmitted,
                    TaskDiverged,
                    JobHeld,
                    JobReleased,
                    JobResumed,
                    PriorityChanged,
                    TimeLimitChanged,
                    GraceSkipped,
                    JobReopened,
                    JobAmended,
                    QueueOfJobChanged,
                    NodeSelectorChanged,
                    RefusedNodesChanged,
                    FailingNodesChanged,
                    UseEvent,
                    InputAwaited,
                    TrialReported,
                    JobScaled,
                    JobRightSized,
                    RecoveryChosen,
                    DependenciesChanged,
                    GangClaimed,
                    ClaimDropped,
                    DeadlinePromised,
                    DeadlineAtRisk,
                    GangPlaced,
                    GangGrown,
                    GangShrunk,
                    WorkerStarted,
                    JobStarted,
                    WorkerExited,
                    CheckpointReported,
                    CheckpointAsked,
                    CheckpointMissed,
                    CheckpointsDiscarded,
                    StragglerFound,
                    AttemptEnded,
                    AllocationReleased,
                    JobRequeued,
                    JobFinished,
                    JobForgotten,
                    PodEvent,
                    ReplacementEvent {
        long jobId();

        @Override
        default Subject subject() {
            return Subject.of(Subject.JOB, jobId());
        }
    }

    /// An event of an idempotency key.
    sealed interface KeyEvent extends Event {}

    /// An event of one node.
    sealed interface NodeEvent extends Event {
        int nodeId();

        @Override
        default Subject subject() {
            return Subject.of(Subject.NODE, nodeId());
        }
    }

    /// An event of one fault.
    sealed interface FaultEvent extends Event {
        long faultId();

        @Override
        default Subject subject() {
            return Subject.of(Subject.FAULT, faultId());
        }
    }

    /// An event of one queue.
    sealed interface QueueEvent extends Event {
        String name();

        @Override
        default Subject subject() {
            return Subject.of(Subject.QUEUE, name()).in(name());
        }
    }

    /// An event of one schedule.
    sealed interface ScheduleEvent extends Event {
        String name();

        @Override
        default Subject subject() {
            return Subject.of(Subject.SCHEDULE, name());
        }
    }

    /// An event of one reservation.
    sealed interface ReservationEvent extends Event {
        String name();

        @Override
        default Subject subject() {
            return Subject.of(Subject.RESERVATION, name());
        }
    }

    /// A change of the whole cluster's settings.
    sealed interface ClusterEvent extends Event {
        @Override
        default Subject subject() {
            return Subject.of(Subject.CLUSTER, "");
        }
    }

    /// A job was accepted. It waits, unless it is held or paused.
    ///
    /// @param pausedUntil when its begin time comes, 0 when it may start now
    record JobSubmitted(long jobId, JobSpec spec, long pausedUntil) implements JobEvent {
        @Override
        public Subject subject() {
            return Subject.of(Subject.JOB, jobId).in(spec.queue());
        }
    }

    /// A task of an array got a record of its own: it is about to start, or was singled out.
    ///
    /// @param jobId the task's number, which was kept for it
    /// @param arrayId its array
    /// @param freed whether it waits for nobody any more although the rest of its array does
    record TaskDiverged(long jobId, long arrayId, boolean freed) implements JobEvent {}

    /// A submitter's key was bound to a job.
    ///
    /// @param jobId 0 for a schedule
    record KeyUsed(Command.IdempotencyKey key, long jobId) implements KeyEvent {
        @Override
        public Subject subject() {
            return Subject.of(Subject.KEY, key.key());
        }
    }

    /// A key grew old and was forgotten.
    record KeyForgotten(String key) implements KeyEvent {
        @Override
        public Subject subject() {
            return Subject.of(Subject.KEY, key);
        }
    }

    /// A job is kept from starting.
    record JobHeld(long jobId, String by) implements JobEvent {}

    /// A held job may start again.
    record JobReleased(long jobId, String by) implements JobEvent {}

    /// A pause is over.
    record JobResumed(long jobId) implements JobEvent {}

    /// A job's priority changed.
    record PriorityChanged(long jobId, int priority, String by) implements JobEvent {}

    /// A waiting or running job has another time limit; 0 for none.
    record TimeLimitChanged(long jobId, long limitMillis, String by) implements JobEvent {}

    /// An ended job's remaining workers are killed now.
    record GraceSkipped(long jobId, String by) implements JobEvent {}

    /// A job that had ended waits again.
    record JobReopened(long jobId, String by) implements JobEvent {}

    /// @param changes as `JobChanges` reads them
    record JobAmended(long jobId, SortedMap<String, String> changes, String by)
            implements JobEvent {}

    /// A waiting job is in another queue, and has that queue's defaults.
    record QueueOfJobChanged(long jobId, String queue, QueueAdmission defaults, String by)
            implements JobEvent {}

    /// A waiting job, or one of its roles, may use other nodes.
    record NodeSelectorChanged(long jobId, String role, String selector, String by)
            implements JobEvent {}

    /// The job stays off these nodes, which lack its user's account, until `retryAt`.
    record RefusedNodesChanged(long jobId, List<Integer> nodeIds, long retryAt)
            implements JobEvent {}

    /// A person chose how many workers an elastic job has.
    ///
    /// @param workers the size it is to have; 0 when that is the scheduler's choice again
    record JobScaled(long jobId, int workers, String by) implements JobEvent {}

    /// A job's next attempt has workers of another size.
    record JobRightSized(long jobId, WorkerSize before, WorkerSize size, String reason)
            implements JobEvent {}

    /// The leader chose how a job goes on after the failure of the attempt with this epoch.
    record RecoveryChosen(long jobId, long epoch, Recovery recovery) implements JobEvent {}

    /// What a job waits for changed: a condition was fulfilled and struck off, the delay after
    /// another job's start began to run, or somebody asked for it.
    ///
    /// @param dependencies what it waits for from now on
    /// @param by who asked, empty where the cluster's own course did it
    record DependenciesChanged(long jobId, DependencyRules dependencies, String by)
            implements JobEvent {}

    /// A place is kept for a gang until those who hold parts of it, and were told to stop, are
    /// gone.
    record GangClaimed(long jobId, List<Allocation> workers) implements JobEvent {
        public GangClaimed {
            workers = List.copyOf(workers);
        }
    }

    /// A place is not kept for a gang any more; its job waits in its queue like others.
    ///
    /// @param reordered whether the claim is kept again at once, with other ranks
    record ClaimDropped(long jobId, String reason, boolean reordered) implements JobEvent {
        public ClaimDropped(long jobId, String reason) {
            this(jobId, reason, false);
        }
    }

    /// A job will end before its deadline: a place is kept for it. Also when the place moves, and
    /// when a promise that was at risk can be kept again.
    record DeadlinePromised(long jobId, Promise promise) implements JobEvent {}

    /// A promise about a deadline cannot be kept any more.
    ///
    /// @param promise the best place there is now, with the end that is expected instead
    record DeadlineAtRisk(long jobId, Promise promise) implements JobEvent {}

    /// Every worker of a gang holds its GPUs.
    ///
    /// @param attempt counts from 1 and fences off older ones together with `epoch`
    /// @param queuedAt since when the job was ready to start
    record GangPlaced(long jobId, int attempt, long epoch, List<Allocation> workers, long queuedAt)
            implements JobEvent {
        public GangPlaced {
            workers = List.copyOf(workers);
        }
    }

    /// Workers joined a running elastic gang; each holds its GPUs.
    ///
    /// @param joining one allocation a new rank, the first past the highest rank the attempt ever
    ///   had
    record GangGrown(long jobId, long epoch, List<Allocation> joining) implements JobEvent {
        public GangGrown {
            joining = List.copyOf(joining);
        }
    }

    /// Workers leave a running elastic gang: they are to be stopped, and what they hold is released
    /// when they are gone. How they end says nothing about the job.
    ///
    /// @param leaving their ranks, ascending: the highest of the gang
    record GangShrunk(long jobId, long epoch, List<Integer> leaving) implements JobEvent {
        public GangShrunk {
            leaving = List.copyOf(leaving);
        }
    }

    /// One worker of the live attempt runs.
    record WorkerStarted(long jobId, long epoch, int rank) implements JobEvent {}

    /// The last worker of the gang started.
    record JobStarted(long jobId, int attempt) implements JobEvent {}

    /// One worker ended. After a late report, `agoMillis` backdates this and the events it causes.
    record WorkerExited(long jobId, long epoch, int rank, WorkerExit exit, long agoMillis)
            implements JobEvent {
        public WorkerExited(long jobId, long epoch, int rank, WorkerExit exit) {
            this(jobId, epoch, rank, exit, 0);
        }
    }

    /// A worker saved a checkpoint, or a part of one, or did not.
    ///
    /// @param number the node's number for the report
    /// @param complete whether the job has a new whole checkpoint now, for its next attempt
    /// @param why what it was saved for
    record CheckpointReported(
            long jobId,
            long epoch,
            int rank,
            long number,
            CheckpointReport report,
            boolean complete,
            SaveReason why)
            implements JobEvent {}

    /// A job was asked to save.
    record CheckpointAsked(long jobId, Checkpoints.Asked asked) implements JobEvent {}

    /// A job that was asked to save did not answer in time.
    record CheckpointMissed(long jobId, Checkpoints.Asked asked) implements JobEvent {}

    /// One worker of a gang is much slower than the others, who wait for it in each step.
    ///
    /// @param stepMicros time that its part of a step takes it, microseconds
    /// @param medianMicros the same of the worker in the middle
    record StragglerFound(long jobId, long epoch, int rank, long stepMicros, long medianMicros)
            implements JobEvent {}

    /// An attempt ended. Workers that still live are to be stopped; what they hold is released when
    /// they are gone.
    record AttemptEnded(
            long jobId, int attempt, long epoch, Cause cause, String message, long agoMillis)
            implements JobEvent {}

    /// What a worker held is free again.
    record AllocationReleased(long jobId, long epoch, int rank, long agoMillis)
            implements JobEvent {
        public AllocationReleased(long jobId, long epoch, int rank) {
            this(jobId, epoch, rank, 0);
        }
    }

    /// A job went back to its queue.
    ///
    /// @param retries failures of its own so far
    /// @param pausedUntil when it may start again, 0 for at once
    /// @param avoidNodeId the node that failed it, to be avoided when others will do; -1 for none
    record JobRequeued(long jobId, Cause cause, int retries, long pausedUntil, int avoidNodeId)
            implements JobEvent {}

    /// A job reached a terminal state.
    record JobFinished(
            long jobId,
            JobState state,
            Cause cause,
            int exitCode,
            String message,
            CancelSource cancelSource,
            long agoMillis)
            implements JobEvent {

        public JobFinished(long jobId, JobState state, Cause cause, int exitCode, String message) {
            this(jobId, state, cause, exitCode, message, CancelSource.OTHER, 0);
        }
    }

    /// A finished job left the state to bound its size.
    record JobForgotten(long jobId) implements JobEvent {}

    /// A node is new, or was suspended.
    record NodeJoined(int nodeId, NodeSpec spec, String incarnation) implements NodeEvent {}

    /// A known node registered again.
    record NodeReturned(int nodeId, NodeSpec spec, String incarnation) implements NodeEvent {}

    /// A node has been silent for a while; no new work goes there.
    record NodeSuspected(int nodeId) implements NodeEvent {}

    /// A suspected node spoke again.
    record NodeCleared(int nodeId) implements NodeEvent {}

    /// A node has other witnesses, or a planned stop of its agent began or ended.
    record NodeLeaseChanged(NodeLease lease) implements NodeEvent {
        @Override
        public int nodeId() {
            return lease.nodeId();
        }
    }

    /// A node is dead until it registers again.
    record NodeLost(int nodeId, String reason) implements NodeEvent {}

    /// A node takes no new work.
    record NodeDrained(int nodeId, String by, String reason, DrainSource source)
            implements NodeEvent {}

    /// The limit of automatic drains keeps a node in service for now.
    record DrainDeferred(int nodeId, String reason, DrainSource source) implements NodeEvent {}

    record DeferredDrainCancelled(int nodeId, String by) implements NodeEvent {}

    /// A node takes new work again.
    record NodeUndrained(int nodeId, String by) implements NodeEvent {}

    /// A node, which may be suspended, has another rack, block, row or islands. Its workers stay.
    record NodeMoved(int nodeId, NodeSpec spec) implements NodeEvent {}

    record NodeTestChanged(NodeTestStatus test) implements NodeEvent {
        @Override
        public int nodeId() {
            return test.nodeId();
        }
    }

    /// The node is gone, or its agent no longer has a test.
    ///
    /// @param group the pair test that it leaves, or 0
    record NodeTestRemoved(int nodeId, long group) implements NodeEvent {}

    /// Pods of other schedulers use more or less of a node.
    record ForeignUseChanged(int nodeId, ForeignUse use) implements NodeEvent {}

    /// A node left the cluster.
    record NodeRemoved(int nodeId, String by) implements NodeEvent {}

    /// A node is a [SuspendedNode] until it joins again, under the same number. If it is in the
    /// cluster, [NodeRemoved] follows.
    record NodeSuspended(int nodeId, NodeSpec spec) implements NodeEvent {}

    /// A suspended node lost its number and history.
    record NodeForgotten(int nodeId, String by) implements NodeEvent {}

    /// Something broke.
    ///
    /// @param quarantined whether the GPU it names takes no new work until the fault is closed;
    ///   false when automation already took its share of nodes out of service (invariant 10)
    record FaultOpened(long faultId, int nodeId, FaultReport fault, boolean quarantined)
            implements FaultEvent {}

    /// A fault is over.
    record FaultClosed(long faultId, String by) implements FaultEvent {}

    /// A queue is new or changed.
    ///
    /// @param before what it was; empty when it is new
    record QueueChanged(QueueSpec queue, Optional<QueueSpec> before, String by)
            implements QueueEvent {
        @Override
        public String name() {
            return queue.name();
        }
    }

    /// A queue is gone.
    record QueueDeleted(String name, String by) implements QueueEvent {}

    /// The scheduler has other policies.
    record PolicyChanged(PolicySpec policy, String by) implements ClusterEvent {}

    /// The job generator has other settings.
    record GeneratorChanged(GeneratorSpec generator, String by) implements ClusterEvent {}

    /// A schedule is new or changed.
    ///
    /// @param nextAt its next due time
    record ScheduleChanged(ScheduleSpec schedule, long nextAt, String by) implements ScheduleEvent {
        @Override
        public String name() {
            return schedule.name();
        }

        @Override
        public Subject subject() {
            return Subject.of(Subject.SCHEDULE, name()).in(schedule.job().queue());
        }
    }

    /// A schedule is gone.
    record ScheduleDeleted(String name, String by) implements ScheduleEvent {}

    /// A schedule was due and made a job.
    ///
    /// @param nextAt its next due time
    record ScheduleRan(String name, long dueAt, long jobId, long nextAt) implements ScheduleEvent {}

    /// A schedule was due and made no job.
    ///
    /// @param nextAt its next due time
    /// @param waits whether the run comes when the last one has ended
    /// @param why what stood in its way
    record ScheduleSkipped(String name, long dueAt, long nextAt, boolean waits, String why)
            implements ScheduleEvent {}

    /// Commands of this [FeatureLevel] may come from now on.
    record FeatureLevelRaised(int level) implements ClusterEvent {}

    /// Lists of events leave it out.
    record NotificationsRemoved(List<String> ids) implements ClusterEvent {}

    /// The journal goes on in a new timeline.
    record TimelineStarted(Timeline timeline) implements ClusterEvent {}

    /// A reservation is new, its time began, or its next time was set.
    record ReservationChanged(ReservationImage reservation, String by) implements ReservationEvent {
        @Override
        public String name() {
            return reservation.spec().name();
        }
    }

    /// A reservation is gone: deleted, or its only time is over.
    record ReservationEnded(String name, String by) implements ReservationEvent {}

    /// A record of token accounting was stored or removed. Lists of events leave it out.
    record UsageChanged(Resource entry, boolean removed) implements Event {
        @Override
        public Subject subject() {
            return entry.subject();
        }
    }
}
