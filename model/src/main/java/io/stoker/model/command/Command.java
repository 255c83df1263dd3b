package io.stoker.model.command;

import io.stoker.model.DependencyRules;
import io.stoker.model.JobSpec;
import io.stoker.model.TimeRules;
import io.stoker.model.WorkerExit;
import io.stoker.model.access.AccessToken;
import io.stoker.model.access.SigningKey;
import io.stoker.model.capacity.GpuSpec;
import io.stoker.model.capacity.Level;
import io.stoker.model.capacity.NamedResources;
import io.stoker.model.checkpoint.CheckpointReport;
import io.stoker.model.checkpoint.ResumeChoice;
import io.stoker.model.checkpoint.SaveReason;
import io.stoker.model.gang.LostAfter;
import io.stoker.model.generator.GeneratorSpec;
import io.stoker.model.health.FaultReport;
import io.stoker.model.identity.Timeline;
import io.stoker.model.image.PendingNotification;
import io.stoker.model.key.TokenScope;
import io.stoker.model.key.UsageRow;
import io.stoker.model.level.FeatureLevel;
import io.stoker.model.node.ForeignUse;
import io.stoker.model.node.NodeLease;
import io.stoker.model.node.NodeLocations;
import io.stoker.model.node.NodeSelector;
import io.stoker.model.node.NodeSpec;
import io.stoker.model.plan.Plan;
import io.stoker.model.policy.PolicySpec;
import io.stoker.model.power.PowerBudget;
import io.stoker.model.queue.QueueAdmission;
import io.stoker.model.queue.QueueSpec;
import io.stoker.model.reason.DrainSource;
import io.stoker.model.reason.LegacyCodes;
import io.stoker.model.reservation.ReservationSpec;
import io.stoker.model.schedule.ScheduleSpec;
import io.stoker.model.worker.RunningWorker;
import io.stoker.model.workflow.Workflow;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// A wish, as one value in the journal.
///
/// Whatever two replicas could disagree about (the time, a draw, a decision of the scheduler) is a
/// component of the command: the leader fills it in once, before the append. Applying a command
/// reads nothing else but the state.
///
/// Each command belongs to the family of its kind. A new family gets a file of its own.
public sealed interface Command
        permits Command.JobCommand,
                Command.NodeCommand,
                Command.QueueCommand,
                Command.ScheduleCommand,
                Command.ReservationCommand,
                Command.PowerCommand,
                Command.AccessCommand,
                Command.ClusterCommand,
                IssuerUserCommand,
                UserCommand,
                SecretCommand,
                ResultCommand,
                NamedResultCommand,
                ReportTrial,
                WorkflowCommand,
                PriceCommand,
                RightSizeCommand,
                UseCommand,
                RecoveryCommand,
                DecommissionCommand,
                NodeTestCommand,
                PodCommand,
                PoolCommand,
                ServiceCommand,
                ApplySettings,
                ChangeJobs,
                ChangeSettings {

    /// {@return when the leader accepted it, epoch milliseconds}
    long at();

    /// Commands about jobs, their workers and the plans that place them.
    sealed interface JobCommand extends Command {}

    /// Commands about nodes and their faults.
    sealed interface NodeCommand extends Command {}

    /// Commands about queues.
    sealed interface QueueCommand extends Command {}

    /// Commands about schedules.
    sealed interface ScheduleCommand extends Command {}

    /// Commands about reservations.
    sealed interface ReservationCommand extends Command {}

    /// Commands about power budgets.
    sealed interface PowerCommand extends Command {}

    /// Commands about tokens and the key that signs them.
    sealed interface AccessCommand extends Command {}

    /// Commands about the whole cluster's settings.
    sealed interface ClusterCommand extends Command {}

    /// Adds a job. The job's number is drawn from the state when the command is applied.
    ///
    /// @param idempotencyKey the submitter's key: the same key never makes two jobs
    record SubmitJob(long at, JobSpec spec, Optional<IdempotencyKey> idempotencyKey)
            implements JobCommand {}

    /// Adds the jobs of a workflow, all or none.
    ///
    /// @param idempotencyKey as with [SubmitJob]; the answer names the first job
    record SubmitWorkflow(long at, Workflow workflow, Optional<IdempotencyKey> idempotencyKey)
            implements JobCommand {}

    /// Ends a job for good.
    record CancelJob(long at, long jobId, String by, String reason) implements JobCommand {}

    /// Cancels a job if it has not ended, and stops its workers without their grace period.
    record ForceCancelJob(long at, long jobId, String by, String reason) implements JobCommand {}

    /// Keeps a pending job from starting.
    record HoldJob(long at, long jobId, String by) implements JobCommand {}

    /// Lets a held job start again.
    record ReleaseJob(long at, long jobId, String by) implements JobCommand {}

    /// Stops a live attempt and puts the job back into its queue.
    record RequeueJob(long at, long jobId, String by, String reason, ResumeChoice choice)
            implements JobCommand {
        public RequeueJob(long at, long jobId, String by, String reason) {
            this(at, jobId, by, reason, ResumeChoice.DEFAULT);
        }
    }

    /// Puts a job that has ended back into its queue; of an array, its ended tasks.
    ///
    /// @param failedOnly whether an array's completed tasks stay as they are
    record ReopenJob(
            long at, long jobId, boolean held, String by, boolean failedOnly, ResumeChoice choice)
            implements JobCommand {}

    /// An update that changes further fields with it, all or none.
    ///
    /// @param changes as `JobChanges` reads them
    record AmendJob(UpdateJob update, SortedMap<String, String> changes) implements JobCommand {
        public AmendJob {
            changes = Collections.unmodifiableSortedMap(new TreeMap<>(changes));
        }

        @Override
        public long at() {
            return update.at();
        }
    }

    /// Changes a job's priority.
    record SetPriority(long at, long jobId, int priority, String by) implements JobCommand {}

    /// Changes the given fields of a job, all or none.
    ///
    /// @param limitMillis 0 for no time limit
    record UpdateJob(
            long at,
            long jobId,
            OptionalLong limitMillis,
            OptionalInt priority,
            Optional<String> queue,
            String by)
            implements JobCommand {
        public UpdateJob {
            if (limitMillis.orElse(0) < 0
                    || limitMillis.orElse(0) > QueueAdmission.MAX_TIME_MILLIS) {
                throw new IllegalArgumentException(
                        "time: expected at most 3650d, found "
                                + TimeRules.limitText(limitMillis.getAsLong()));
            }
            priority.ifPresent(JobSpec::requirePriority);
            queue.ifPresent(name -> JobSpec.requireText("queue", name, 128));
        }
    }

    /// Replaces the selector of a waiting job, which keeps its number, age and hold.
    ///
    /// @param role whose own selector is replaced; empty for that of the whole job
    /// @param selector a [NodeSelector]; empty for any node
    record SetNodeSelector(long at, long jobId, String role, String selector, String by)
            implements JobCommand {}

    /// Changes how many workers an elastic job has, now and from now on.
    ///
    /// @param workers the size it is to have; 0 leaves that to the scheduler again
    record ScaleJob(long at, long jobId, int workers, String by) implements JobCommand {}

    /// Changes what a pending job waits for. Refused where the jobs would wait in a circle.
    record SetDependencies(long at, long jobId, DependencyRules dependencies, String by)
            implements JobCommand {}

    /// Says that a pause (backoff, begin time, delay after another job's start) is over.
    record EndPause(long at, long jobId) implements JobCommand {}

    /// Ends an attempt that ran longer than its limit.
    record ExpireAttempt(long at, long jobId, long epoch) implements JobCommand {}

    /// Ends a job whose deadline passed.
    record MissDeadline(long at, long jobId) implements JobCommand {}

    /// Asks for the placements that a scheduling cycle computed. Every gang is checked again.
    record CommitPlan(long at, Plan plan) implements JobCommand {}

    /// Says that a worker runs.
    record ReportWorkerStarted(long at, long jobId, long epoch, int rank) implements JobCommand {}

    /// Looks again at what was promised about deadlines: capacity changed, or a place that was kept
    /// was not taken in time.
    record ReviewPromises(long at) implements JobCommand {}

    /// Says that a worker ended. Reports may come late or twice, hence the epoch.
    ///
    /// @param agoMillis the time since the exit; 0 for a prompt report, or when it is not known
    /// @param steppedAt when the leader last heard the attempt's progress rise, epoch ms; 0 for
    ///   never
    /// @param wroteFiles whether its node may have files of the job's result
    record ReportWorkerExited(
            long at,
            long jobId,
            long epoch,
            int rank,
            WorkerExit exit,
            long agoMillis,
            long steppedAt,
            boolean wroteFiles)
            implements JobCommand {
        public ReportWorkerExited(long at, long jobId, long epoch, int rank, WorkerExit exit) {
            this(at, jobId, epoch, rank, exit, 0, 0, false);
        }
    }

    /// Says what became of a checkpoint of one worker.
    ///
    /// @param number the node's number for the report: a repeated report changes nothing
    record ReportCheckpoint(
            long at, long jobId, long epoch, int rank, long number, CheckpointReport report)
            implements JobCommand {}

    /// Asks a running job to save and go on.
    ///
    /// @param untilAt until when its answer is waited for, epoch milliseconds
    /// @param by who asked, empty where the cluster's own course did
    record AskCheckpoint(long at, long jobId, SaveReason why, long untilAt, String by)
            implements JobCommand {}

    /// Says that nobody waits any more for the answer to a request to save.
    record GiveUpCheckpoint(long at, long jobId, long epoch) implements JobCommand {}

    /// Ends an attempt whose whole gang has shown no sign of life for longer than its job allows.
    ///
    /// @param message what was seen, for people
    record EndHungAttempt(long at, long jobId, long epoch, String message) implements JobCommand {}

    /// Says that one worker of a gang is much slower than the others.
    ///
    /// @param stepMicros time that its part of a step takes it, microseconds
    /// @param medianMicros the same of the worker in the middle
    record ReportStraggler(
            long at, long jobId, long epoch, int rank, long stepMicros, long medianMicros)
            implements JobCommand {}

    /// Offers a node, for the first time or again.
    ///
    /// @param incarnation changes when the machine's agent lost its memory of its workers (a
    ///   reboot); the same incarnation means that `running` is the whole truth about live workers
    /// @param running the workers it answers for: alive, or ended with a report that was not yet
    ///   acknowledged; a worker that is missing here is gone without a trace
    /// @param number counts up with each registration of an incarnation, so that one that was long
    ///   under way does not undo a newer one; 0 from those who cannot be overtaken
    record RegisterNode(
            long at, NodeSpec spec, String incarnation, List<RunningWorker> running, long number)
            implements NodeCommand {
        public RegisterNode {
            running = List.copyOf(running);
        }

        /// A registration that no other can overtake.
        public RegisterNode(
                long at, NodeSpec spec, String incarnation, List<RunningWorker> running) {
            this(at, spec, incarnation, running, 0);
        }
    }

    /// Says that a node has been silent for a while.
    record SuspectNode(long at, int nodeId) implements NodeCommand {}

    /// Says that a suspected node spoke again.
    record ClearSuspicion(long at, int nodeId) implements NodeCommand {}

    /// Records the witnesses that a node has accepted.
    ///
    /// @param replaces the version of its [NodeLease] that the node saw, 0 for none
    record SetWitnesses(long at, int nodeId, long replaces, String contact, List<Integer> witnesses)
            implements NodeCommand {
        public SetWitnesses {
            witnesses = List.copyOf(witnesses);
        }
    }

    /// Begins or ends a planned stop of a node's agent.
    ///
    /// @param seen the node's current registration; the command changes nothing after a newer one
    /// @param millis the lease from now on; 0 ends the stop of an earlier registration
    record AnnounceStop(long at, int nodeId, String seen, long millis) implements NodeCommand {}

    /// Ends the workers of a node whose lease has expired, except those whose [LostAfter] has not
    /// passed yet.
    ///
    /// @param seen the node's current registration; the command changes nothing after a newer one
    /// @param expiredMillis time since the lease expired
    record LoseWorkers(long at, int nodeId, String seen, long expiredMillis)
            implements NodeCommand {}

    /// Keeps waiting jobs off a node that fails work which runs elsewhere.
    ///
    /// @param failures how many failures have shown that; 0 when further jobs follow an earlier
    ///   command
    record AvoidNode(long at, int nodeId, List<Long> jobIds, int failures, long untilAt)
            implements NodeCommand {
        public AvoidNode {
            jobIds = List.copyOf(jobIds);
        }
    }

    /// Declares a node dead: its lease ran out, so its workers have stopped themselves.
    ///
    /// @param seen the incarnation that fell silent, as the state has it; it changes nothing when
    ///   the node has registered since. Empty where that does not matter
    record LoseNode(long at, int nodeId, String reason, String seen) implements NodeCommand {

        /// The loss of a node, whatever it did last.
        public LoseNode(long at, int nodeId, String reason) {
            this(at, nodeId, reason, "");
        }
    }

    /// Says what pods of other schedulers use of a node, see [ForeignUse].
    ///
    /// @param gpus those without a [GpuSpec#resource]; `named` counts the others
    record ReportForeignUse(
            long at,
            int nodeId,
            int gpus,
            int cpuMilli,
            long memoryMib,
            long scratchMib,
            NamedResources named)
            implements NodeCommand {}

    /// Replaces the topology file.
    record SetTopology(long at, NodeLocations locations, String by) implements NodeCommand {}

    /// Keeps new work off a node; its workers run on.
    record DrainNode(long at, int nodeId, String by, String reason, DrainSource source)
            implements NodeCommand {
        /// Derives the code from the message, as releases before 0.3.0 wrote it.
        public DrainNode(long at, int nodeId, String by, String reason) {
            this(at, nodeId, by, reason, LegacyCodes.drain(by, reason));
        }
    }

    /// Lets new work onto a drained node again.
    record UndrainNode(long at, int nodeId, String by) implements NodeCommand {}

    /// Removes a node that is lost or drained and empty.
    record RemoveNode(long at, int nodeId, String by) implements NodeCommand {}

    /// Reports a fault of a node or of one of its GPUs.
    record ReportFault(long at, int nodeId, FaultReport fault) implements NodeCommand {}

    /// Says that a fault is over: repaired, or proven false.
    record ClearFault(long at, long faultId, String by) implements NodeCommand {}

    /// Creates or changes a queue.
    record PutQueue(long at, QueueSpec queue, String by) implements QueueCommand {}

    /// Forgets a queue that no job uses.
    record DeleteQueue(long at, String name, String by) implements QueueCommand {}

    /// Changes the scheduler's policies.
    record SetPolicy(long at, PolicySpec policy, String by) implements ClusterCommand {}

    /// Changes the job generator's settings.
    record SetGenerator(long at, GeneratorSpec generator, String by) implements ClusterCommand {}

    /// Follows a forward step of the leader's wall clock. The time until `toAt` does not count for
    /// the attempts that run.
    record StepClock(long at, long toAt) implements ClusterCommand {}

    /// Forgets the ended jobs and idempotency keys that exceed their bytes. A leader proposes it
    /// when it is short of memory.
    record FreeMemory(long at) implements ClusterCommand {}

    /// The leader has sent these [PendingNotification]s, or has given up.
    record RemoveNotifications(long at, List<String> ids) implements ClusterCommand {
        public RemoveNotifications {
            ids = List.copyOf(ids);
        }
    }

    /// Creates or changes a schedule.
    ///
    /// @param nextAt its first due time after `at`, filled in by who asks: replicas may know
    ///   different versions of the time zone database
    /// @param idempotencyKey as with [SubmitJob]
    record PutSchedule(
            long at,
            ScheduleSpec schedule,
            long nextAt,
            String by,
            Optional<IdempotencyKey> idempotencyKey)
            implements ScheduleCommand {

        /// A wish without a key.
        public PutSchedule(long at, ScheduleSpec schedule, long nextAt, String by) {
            this(at, schedule, nextAt, by, Optional.empty());
        }
    }

    /// Forgets a schedule; the jobs that it made stay.
    record DeleteSchedule(long at, String name, String by) implements ScheduleCommand {}

    /// Says that a schedule is due. It makes a job at most once for each due time: it does nothing
    /// unless the state still waits for `dueAt`.
    ///
    /// @param nextAt the due time after this one
    record RunSchedule(long at, String name, long dueAt, long nextAt) implements ScheduleCommand {}

    /// Sets or changes the power budget of a domain.
    record PutPowerBudget(long at, PowerBudget budget, String by) implements PowerCommand {}

    /// Lifts the power budget of a domain.
    record DeletePowerBudget(long at, Level level, String domain, String by)
            implements PowerCommand {}

    /// Lets somebody in.
    record CreateToken(long at, AccessToken token, String by) implements AccessCommand {}

    /// Makes a token worthless.
    ///
    /// @param id the part of the token that may be shown
    ///
    /// @param successor the token that takes over the keys which this one made; empty to revoke
    ///   them
    record RevokeToken(long at, String id, String by, String successor) implements AccessCommand {
        public RevokeToken(long at, String id, String by) {
            this(at, id, by, "");
        }
    }

    /// Gives a key other limits.
    record ChangeKey(long at, String id, TokenScope scope, String by) implements AccessCommand {}

    /// Gives a cluster that has none the key that its jobs' tokens are signed with.
    record SetSigningKey(long at, SigningKey key) implements AccessCommand {}

    /// Counts the tokens that a gateway has seen.
    ///
    /// @param sequence counts up in each gateway process; a batch that comes again is ignored
    record RecordUsage(long at, String gateway, long sequence, List<UsageRow> rows)
            implements AccessCommand {
        public RecordUsage {
            rows = List.copyOf(rows);
        }
    }

    /// Lets commands of a newer [FeatureLevel] be proposed: every controller understands them.
    record RaiseFeatureLevel(long at, int level) implements ClusterCommand {}

    /// Starts a [Timeline], unless another has started since the command was made.
    ///
    /// @param follows id of the current timeline, 0 for none
    record StartTimeline(long at, long id, long follows) implements ClusterCommand {}

    /// A node has run jobs with numbers that this journal has not handed out, or has handed out
    /// again, as after a restore.
    ///
    /// @param first the lowest number that meant another job to the node
    /// @param last the highest that it has run
    record SkipJobNumbers(long at, String node, long first, long last) implements ClusterCommand {}

    /// Keeps nodes for a time.
    ///
    /// @param firstAt when its first time begins: its start, or the first time of its rule, filled
    ///   in by who asks
    /// @param meets reservations with which a later time overlaps. The leader fills this in,
    ///   because controllers may differ in their rules of time zones
    record CreateReservation(
            long at, ReservationSpec reservation, long firstAt, String by, List<String> meets)
            implements ReservationCommand {
        public CreateReservation {
            meets = List.copyOf(meets);
        }

        public CreateReservation(long at, ReservationSpec reservation, long firstAt, String by) {
            this(at, reservation, firstAt, by, List.of());
        }
    }

    /// Forgets a reservation; jobs that run on its nodes run on.
    record DeleteReservation(long at, String name, String by) implements ReservationCommand {}

    /// Says that a time of a reservation begins or ends, or that it needs other nodes.
    ///
    /// @param startAt the time that is meant: another one changes nothing
    /// @param nextAt when the time after it begins, 0 for none
    /// @param meets recurring reservations that overlap the time for which nodes are picked
    record TurnReservation(long at, String name, long startAt, long nextAt, List<String> meets)
            implements ReservationCommand {
        public TurnReservation {
            meets = List.copyOf(meets);
        }
    }

    /// A submitter's key for one request.
    ///
    /// @param key the key
    /// @param bodyHash hash of the request it came with: the same key with another body is refused
    record IdempotencyKey(String key, long bodyHash) {
        public IdempotencyKey {
            key = JobSpec.requireText("Idempotency-Key", key, 255);
        }
    }
}
