package io.stoker.chaos.edge;

import static io.stoker.chaos.edge.Edit.gives;
import static io.stoker.chaos.edge.Edit.givesNothing;
import static io.stoker.chaos.edge.Edit.skips;

import java.lang.constant.ConstantDescs;
import java.util.List;

/// Bugs that the trials must find, each a slip that has been made somewhere. A harness that does
/// not find them proves nothing about the code without them.
///
/// Each begins with a seed whose trial finds it. `BugBankTest` prints another when that one misses.
public enum PlantedBug {
    KEY_FORGOTTEN(
            1,
            "an idempotency key is not remembered",
            skips("control.decide.JobDecisions", "accept", "remember")),
    KEYS_LOST_IN_SNAPSHOT(
            1,
            "a snapshot comes back without idempotency keys",
            givesNothing("control.state.StateRestorer", "restore", "keys")),
    OLD_REPORT_COUNTS(
            1,
            "a report of an old attempt counts for the new one",
            new Edit("control.state.Job", "attemptOf", new Edit.AllEqual())),
    EXIT_COUNTS_TWICE(
            1,
            "a repeated report of an exit counts again",
            gives("control.decide.AttemptDecisions", "exited", "exited", 0)),
    HUNG_START_KEPT(
            5,
            "a start that hangs is waited for without end",
            gives("agent.core.Deadlines", "starting", "extraMillis", 1_000_000L)),
    SLOW_START_REFUSED(
            3,
            "a start is given up although it makes progress",
            skips("agent.core.Workers", "progress", "starting")),
    STOP_WAITS_FOR_START(
            3, "a stop waits for a start that hangs", skips("agent.core.Workers", "ask", "abort")),
    STOP_WITHOUT_DEADLINE(
            3,
            "a process that survives KILL is not reported",
            skips("agent.core.Deadlines", "killed", "stopping")),
    STUCK_NODE_NOT_DRAINED(
            6,
            "a node with a stuck worker stays in service",
            gives("control.repair.Repairs", "drainCommands", "mayDrain", 0)),
    OUTAGE_CHARGED(
            1,
            "a job is charged until its exit is reported",
            gives("control.decide.LateExits", "backdate", "agoMillis", 0L)),
    RETRY_DROPPED(
            1,
            "a job that failed is not tried again",
            skips("control.decide.FailureDecisions", "judge", "after")),
    ENDED_JOB_CANCELLED(
            1,
            "a job that has ended can be cancelled",
            gives("control.decide.JobDecisions", "cancel", "terminal", 0)),
    STARTS_BEFORE_OLD_WORKERS_ARE_GONE(
            1,
            "the next attempt starts before the old workers are gone",
            gives("control.state.Job", "eligible", "draining", 0)),
    FREED_TOO_EARLY(
            1,
            "GPUs are free while their workers are still being stopped",
            gives("control.decide.JobEnds", "endAttempt", "exited", 1)),
    LOST_NODE_KEEPS_WORKERS(
            1,
            "a lost node goes on holding its workers",
            skips("control.decide.NodeDecisions", "lose", "loseWorkers")),
    EPOCH_REUSED(
            1,
            "epochs begin anew after a snapshot",
            gives("control.state.StateRestorer", "restore", "nextEpoch", 1L)),
    OWN_FILES_SET_ASIDE(
            1,
            "a node is told to set aside the files of its own cluster",
            gives("control.replica.Lineage", "fork", "nextEpoch", 1L)),
    FULL_DISK_WITHIN_LIMIT(
            1,
            "a node with a full disk stays in service once automation has drained its share",
            gives("control.repair.Quarantine", "exempt", "equals", 0)),
    LEASE_CUT_SHORT(
            5,
            "a node is given up before its lease is over",
            gives("control.loop.LeaseLoop", "wake", "leaseMillis", 4_000L)),
    NO_LEASE_AT_FAILOVER(
            3, "a new leader grants no lease", skips("control.loop.LeaseLoop", "lead", "heard")),
    PAUSES_FORGOTTEN_AT_FAILOVER(
            4,
            "a new leader forgets which jobs pause",
            skips("control.loop.TimerLoop", "lead", "takeUp")),
    REGISTRATION_OVERTAKEN(
            2,
            "an old registration undoes a newer one",
            gives("control.decide.NodeDecisions", "register", "overtakenBy", 0)),
    CHARGED_TOO_LITTLE(
            1,
            "a millisecond of each allocation is not accounted",
            new Edit("control.state.Ledger", "timeOf", new Edit.OneMore("heldFrom"))),
    CLOCK_STEP_CHARGED(
            1,
            "a step of the clock counts as run time",
            skips("control.state.ClockStep", "apply", "shift")),
    LATE_ORDER_OBEYED(
            3,
            "an agent obeys an order that it reads after its lease",
            gives("agent.core.Workers", "start", "ordersUntil", Long.MAX_VALUE),
            skips("agent.core.Workers", "ask", "abort"),
            gives("chaos.NodeAgent", "launch", "leaseEndsAt", Long.MAX_VALUE)),
    LEASE_IGNORED(
            5,
            "an agent lets workers run on after its lease",
            skips("agent.core.Workers", "watchLease", "ask")),
    LEASE_TOO_LONG(
            5,
            "an agent thinks that its lease is three times as long",
            new Edit("agent.core.Lease", "termAt", new Edit.Number(80L, 300L)),
            new Edit("agent.core.Lease", "usable", new Edit.Number(95L, 300L))),
    REPORT_NOT_REPEATED(
            2,
            "an agent says once only what became of a worker",
            givesNothing("agent.core.AgentCore", "converse", "resend"),
            givesNothing("agent.core.AgentCore", "registered", "resend")),
    START_NOT_WRITTEN_DOWN(
            1,
            "an agent does not write down which workers it started",
            skips("chaos.NodeAgent", "write", "start")),
    ACKNOWLEDGED_BEFORE_COMMIT(
            1,
            "an entry counts as committed before a majority has it",
            new Edit("chaos.journal.Member", "ofMajority", new Edit.Number(2, 1))),
    LEADER_WITHOUT_ALL_ENTRIES(
            1,
            "a controller that lacks entries may lead",
            gives("chaos.journal.Member", "stand", "hasMoreThan", 0)),
    LAST_SNAPSHOT_ENTRY_LOST(
            1,
            "a snapshot lacks the last entry that it stands for",
            new Edit("chaos.journal.Member", "snapshot", new Edit.OneMore("handedOver"))),
    REPLACED_LEADER_RENEWS_LEASES(
            5,
            "a leader that was replaced without knowing it renews leases",
            gives("chaos.journal.Member", "confirmLeading", "size", 1)),
    OLD_LEADER_OBEYED(
            2,
            "an agent obeys a leader of an older term",
            gives("agent.core.AgentCore", "heard", "lets", 1)),
    ZOMBIE_SAVES(
            63,
            "a checkpoint from after the lease counts",
            gives("agent.core.Workers", "said", "agoMillis", 1_000_000L)),
    PART_COUNTS_AS_WHOLE(
            1,
            "a part of a checkpoint counts as all of it",
            gives("control.decide.CheckpointDecisions", "report", "completes", 1),
            gives("control.state.CheckpointEvolver", "reported", "complete", 0)),
    CHECKPOINT_FORGOTTEN(
            1,
            "the next attempt is not told of its checkpoint",
            givesNothing("control.loop.Muster", "recovery", "newest")),
    QUOTA_IGNORED(
            4,
            "a queue borrows more than it may",
            gives("scheduler.running.QuotaLayout", "define", "borrowGpuMilli", -1L)),
    LIMIT_IGNORED(
            4,
            "a queue holds more than its limit",
            gives("scheduler.rule.JobLimitRule", "refuses", "over", 0)),
    ELASTIC_GANG_PASSES_LIMIT(
            4,
            "a gang that stops others starts larger than its queue allows",
            givesNothing("scheduler.preemption.Preemption", "makeRoom", "refuses"),
            givesNothing("control.decide.PlanLimits", "refusals", "refusesWithout")),
    PRIORITY_IGNORED(
            24,
            "a job is stopped for one of a lower priority",
            gives("scheduler.order.Orders$Priority", "major", "priority", 0),
            gives("scheduler.preemption.Rivalry", "<init>", "knowsPriorities", 0)),
    GRACE_TOO_LONG(
            1,
            "a worker that is stopped runs on after its grace",
            gives("agent.core.Workers", "stop", "graceMillis", 10_000L)),
    DRAIN_IGNORED(
            1, "a drained node gets new work", gives("control.state.Node", "open", "drained", 0)),
    QUARANTINE_IGNORED(
            2,
            "a GPU that failed gets new work",
            skips("control.state.NodeEvolver", "nodeChanged", "setFaulty")),
    QUARANTINE_WITHOUT_LIMIT(
            21,
            "automation takes any number of nodes out of service",
            gives("control.decide.NodeDecisions", "fault", "mayQuarantine", 1)),
    WITNESSES_NOT_ASKED(
            10,
            "a leader gives a node up without its witnesses' denials",
            gives("control.loop.WitnessQueries", "answered", "denialsNeeded", 0)),
    ONE_DENIAL_SUFFICES(
            10,
            "a leader believes a minority of witnesses",
            gives("control.loop.WitnessQueries", "answered", "denialsNeeded", 1)),
    ONE_GRANT_SUFFICES(
            5,
            "a node believes a minority of witnesses",
            gives("agent.core.WitnessRequests", "extendedUntil", "grantsNeeded", 1)),
    GRANTS_FORGOTTEN(
            10,
            "a witness forgets its long extensions when its agent restarts",
            givesNothing("agent.core.Witnesses", "store", "longGrants")),
    NO_EXTENSIONS(
            1,
            "a node does not ask its witnesses during an outage",
            skips("agent.core.Witnesses", "passTime", "ask")),
    NEW_LIMIT_NOT_RESENT(
            10,
            "a node that reconnects keeps a job's old time limit",
            skips("control.loop.DispatchLoop", "connected", "resendStopTime")),
    PLANNED_STOP_IGNORED(
            20,
            "a leader does not wait for an agent that announced its stop",
            gives("control.loop.LeaseLoop", "wake", "stopMillis", 0L)),
    LONG_LEASE_KEPT(
            5,
            "an agent that is back keeps the lease of its planned stop",
            skips("agent.core.AgentCore", "registered", "shorten"),
            skips("agent.core.Witnesses", "assign", "shorten")),
    LOST_AFTER_IGNORED(
            10,
            "a job that outlives its node's lease is started elsewhere at once",
            gives("control.decide.LeaseDecisions", "lost", "lostAfterMillis", 0L)),
    DEFAULT_LOST_AFTER_NOT_SENT(
            5,
            "nodes are not told the policy's lostAfter",
            gives("control.loop.DispatchLoop", "withLostAfter", "inheritedLostAfterMillis", 0L)),
    SILENT_REPLICA_RESTARTED(
            25,
            "a replica that may still run is started again as the same job",
            gives("control.decide.ReplicaDecisions", "abandon", "inheritedLostAfterMillis", 0L)),
    LATE_NODE_LOSES_REPLICA(
            5,
            "the node that returns last from an outage loses its replica",
            gives("control.loop.WitnessQueries", "overdue", "sharedOutage", 0)),
    REFUSAL_CHARGED_TO_JOB(
            5,
            "a start that one node refuses fails the job",
            gives("control.decide.FailureDecisions", "judge", "mayTryElsewhere", 0)),
    FAILING_NODE_STAYS(
            5,
            "a node that fails everything is not drained",
            skips("control.failing.FailingNodeLoop", "review", "drain")),
    RANK_GIVEN_AWAY_EARLY(
            6,
            "a replacement starts while the worker that it replaces still runs",
            gives("control.decide.ReplacementDecisions", "replaceable", "isStoppingInGroupOf", 0)),
    RANK_NOT_KEPT(
            3,
            "a replacement gets another rank than the worker that it replaces",
            gives("control.loop.Muster", "peer", "rank", 0),
            gives("control.state.Attempt", "byRank", "isEmpty", 1)),
    REMOVED_WORKER_SAVES(
            9,
            "a checkpoint of a worker that was removed from its gang counts",
            gives("control.decide.CheckpointDecisions", "report", "left", 0)),
    OUTAGE_REMOVES_MEMBERS(
            40,
            "a leader that hears no node removes the first that it suspects",
            gives("control.loop.LeaseLoop", "isHeard", "outlasted", 1)),
    CHANGED_HARDWARE_NOT_TOLD(
            3,
            "an agent does not register again when its hardware changes",
            skips("agent.core.AgentCore", "passTime", "leave")),
    NEW_NAME_STOPS_WORKERS(
            3,
            "a new name of a node's GPUs stops its workers",
            gives("control.node.HardwareChanges", "accepted", "sameDevices", 0)),

    CHANGE_RESETS_QUEUE(
            4,
            "a change of one setting resets the other settings of its queue",
            "settings-not-merged",
            gives("control.settings.QueueMerge", "merge", "get", ConstantDescs.NULL),
            gives("control.settings.QueueMerge", "merge", "create", 1)),
    NEW_FIELD_BEFORE_UPGRADE(
            50,
            "a command of the new level is proposed before the upgrade",
            "command-too-new",
            gives("model.command.RequiredFeature", "ofJobs", "isEmpty", 1)),
    PLANNER_SKIPS_A_RULE(
            2,
            "the planner skips the limits that the commit checks",
            "plan-refused",
            givesNothing("scheduler.placement.StartSizes", "refuses", "refuses")),
    MEMBERS_IGNORED(
            5,
            "a queue accepts a user who is not its member",
            "admission-ignored",
            gives("control.decide.QueueChecks", "notMember", "hasMember", 1)),
    SUBTREE_NOT_COUNTED(
            1,
            "a queue does not count what the queues below it hold",
            "subtree-ignored",
            gives("scheduler.running.Tenant", "above", "size", 1)),
    WORKERS_SHARE_A_NODE(
            3,
            "a gang with onePerNode is placed like any other",
            "workers-share-a-node",
            gives("scheduler.placement.Placer", "fill", "onePerNode", 0),
            gives("scheduler.placement.PlaceShape", "mismatch", "sharesNode", 0)),
    WORKERS_SHARE_A_CARD(
            20,
            "the shares of a gang are packed onto one GPU",
            "workers-share-a-card",
            gives("scheduler.placement.Placer", "place", "concerns", 0)),
    PROTECTION_TOO_WIDE(
            5,
            "a job keeps all nodes, even if it could not start on the empty cluster",
            "waits-beside-idle-gpus",
            gives("scheduler.Protection", "qualifies", "isEmpty", 0),
            gives("scheduler.Protection", "protect", "strict", 1)),
    SELECTOR_NOT_PROTECTED(
            272,
            "a job is not protected while nodes that it may not use have room",
            "starved",
            skips("scheduler.JobTrial", "leaveOut", "refused")),
    QUOTA_NOT_RECLAIMED(
            39,
            "a borrower keeps what the quota's owner needs",
            "quota-not-returned",
            gives("scheduler.quota.ReclaimRule", "mayReclaim", "staysWithin", 0)),
    ONLY_HELD_GPUS_COUNT(
            113,
            "a job that fills nodes with few GPUs stays within its quota",
            "guarantee-broken",
            gives("scheduler.running.NodeShares", "held", "most", 0L)),
    LONG_GRACE_BORROWS(
            153,
            "a job that takes a day to stop borrows",
            "guarantee-broken",
            gives("scheduler.rule.UnusableGpuRule", "mayNotBorrow", "isSlowToStop", 0)),
    ESTIMATE_TRUSTED(
            153,
            "a job runs into a reservation on the strength of its expected run time",
            "guarantee-broken",
            gives("scheduler.rule.RuleContext", "budgetMillis", "usesLimits", 0)),
    CLAIM_DROPPED(
            2,
            "victims are stopped, and the place that they cleared is given up",
            "preempted-in-vain",
            gives("control.decide.ClaimDecisions", "broken", "mayWait", 0)),
    ORDER_REPEATED_AT_ONCE(
            1,
            "an unanswered order is repeated without a pause",
            "retry-without-backoff",
            gives("control.loop.DispatchLoop", "wake", "repeatOrderMillis", 50L)),
    SURVIVORS_GET_NO_NOTICE(
            4,
            "the survivors of a gang that is given up cannot save",
            "survivor-gets-no-notice",
            gives("control.loop.StopCauses", "of", "savesFirst", 0)),
    SERVERS_OUTLIVE_TRAINER(
            7,
            "a job goes on after its primary role has ended",
            "job-outlives-primary-roles",
            gives("control.decide.AttemptDecisions", "memberExited", "isLastPrimary", 0)),
    START_WITHOUT_DEADLINE(
            2,
            "a start that hangs is ended only in a rollout",
            "start-never-ends",
            gives("control.service.ReplicaPlanner", "stopOverdue", "startExpired", 0)),
    UNREADY_REPLICA_KEPT(
            3,
            "a replica that stays unready is not replaced",
            "unready-replica-stays",
            gives("control.service.ReplicaDeadlines", "unreadyFor", "lasted", 0)),
    TIME_LIMIT_NOT_FORESEEN(
            2,
            "a replica gets its successor only after its time limit",
            "limit-without-successor",
            gives("control.service.ReplicaDeadlines", "expiring", "endsWithin", 0)),
    REPLICAS_WITHOUT_BACKOFF(
            2,
            "a failed replica is always replaced at once",
            "retry-without-backoff",
            gives("control.service.ReplicaPlanner", "add", "retryAt", 0L)),
    ROUTE_NOT_KEPT(
            2,
            "old replicas get the model names of the new revision",
            "model-name-lost",
            skips("control.decide.RevisionDecisions", "revised", "replaceAll")),
    EJECTION_IGNORED(
            3,
            "a replica that gateways have ejected counts as ready",
            "ejected-replica-counts",
            skips("control.service.ReplicaObserver", "running", "markEjected")),
    SUBMITTER_TAKES_SERVICE(
            2,
            "a service goes to whoever submits its file",
            "name-changes-owner",
            gives("control.decide.RevisionDecisions", "owner", "equals", 0)),
    NAME_NOT_HELD(
            2,
            "another user can take a model name as soon as it is given up",
            "name-changes-owner",
            skips("control.state.ServiceTable", "evolve", "changed")),
    CANARY_NOT_JUDGED(
            2,
            "a canary stays whatever its errors",
            "bad-canary-stays",
            gives("control.service.CanaryAnalysis", "judge", "isWorse", 0)),
    GROWTH_ENDS_WORKERS(
            17,
            "a Kubernetes node that grows loses its workers",
            "resize-ends-workers",
            gives("control.decide.NodeDecisions", "register", "keepsWorkersAs", 0)),
    UNREADY_GPU_USED(
            2,
            "a GPU that is not ready gets work",
            "unusable-gpu-used",
            skips("scheduler.capacity.HardwareIndex", "describe", "put")),
    VIRTUAL_GPU_USED(
            4,
            "a job gets virtual GPUs beside real ones",
            "unusable-gpu-used",
            gives("scheduler.capacity.HardwareIndex", "describe", "anyMatch", 0)),
    LOST_PORTS_IGNORED(
            4,
            "a gang spans a node that has lost ports",
            "gang-spans-lost-ports",
            gives("scheduler.capacity.HardwareIndex", "describe", "containsKey", 0)),
    NVLINK_DOMAIN_IGNORED(
            4,
            "a gang that requires one NVLink domain spans several",
            "gang-spans-networks",
            gives("scheduler.placement.TogetherPlacer", "place", "nvlink", 0),
            gives("scheduler.rule.DomainRule", "excludesGang", "inOneNvlinkDomain", 1)),
    CARDS_MIXED(
            29,
            "a worker gets the lowest free GPUs, whatever they are",
            "worker-mixes-cards",
            gives("scheduler.hardware.GpuLayout", "of", "anyMatch", 0)),
    ENDS_BETWEEN_WINDOWS_MISSED(
            99,
            "while a window lies ahead, the search for a large gang's start misses the ends that it needs",
            "starved",
            gives("scheduler.backfill.StartSweep", "nextEnd", "at", Long.MAX_VALUE / 4)),
    REPLICA_OUTLIVES_WORKER(
            28,
            "a replica stays ready after one of its workers has exited",
            "replica-outlives-worker",
            gives("control.service.ReplicaObserver", "running", "exited", 0)),
    BUSY_REPLICA_SCALED_AWAY(
            7,
            "an empty queue is taken for spare capacity",
            "scale-down-without-room",
            gives("control.scale.ReactiveRule", "shrink", "withRoom", 0)),
    LOST_REPLICA_KEEPS_REQUESTS(
            3,
            "gateways are told that a replica on a lost node still runs",
            "requests-stay-at-lost-node",
            gives("control.service.ServiceLoop", "running", "anyMatch", 1),
            gives("control.service.ServiceLoop", "running", "allMatch", 1)),
    DEFERRED_DRAIN_LOST(
            45,
            "a drain that the limit refused is not retried",
            "deferred-drain-lost",
            givesNothing("control.repair.Repairs", "of", "retryDeferred")),
    PROBATION_LOST(
            36,
            "a new leader does not know which nodes are on probation",
            "probation-wrong",
            skips("control.health.HealthLoop", "refresh", "setAvoided")),
    NOTIFICATION_LOST(
            65,
            "only the leader knows which notifications wait",
            "notification-not-once",
            skips("control.state.NotificationTable", "observe", "store")),
    PAUSED_GATEWAY_IGNORED(
            235,
            "a drain does not wait for a paused gateway",
            "paused-gateway-ignored",
            gives("control.service.Gateways", "heard", "showsOpenRequests", 0)),
    LARGE_JOBS_KEPT(
            120,
            "ended jobs stay whatever their size",
            "ended-jobs-unbounded",
            givesNothing("control.state.LargeJobs", "surplus", "surplus")),
    SEARCH_ALWAYS_STOPS(
            2,
            "a search stops trials in spite of `stop: none`",
            "stopped-without-rule",
            gives("control.decide.ArrayDecisions", "report", "stops", 1)),
    UNCHANGED_POOL_WRITTEN(
            7,
            "a pool's status is journalled every minute, changed or not",
            "idle-cluster-writes",
            gives("control.pool.PoolStep", "addUpdate", "equals", 0),
            new Edit("control.pool.PoolLoop", "observe", new Edit.Number(1_000L, 60_000L)),
            new Edit("control.pool.PoolLoop", "plan", new Edit.Number(2_000L, 60_000L)));

    private final long seed;
    private final String text;
    private final String check;
    private final List<Edit> edits;

    PlantedBug(long seed, String text, Edit... edits) {
        this(seed, text, "", edits);
    }

    PlantedBug(long seed, String text, String check, Edit... edits) {
        this.seed = seed;
        this.check = check;
        this.text = text;
        this.edits = List.of(edits);
    }

    /// {@return what is wrong, for people}
    public String text() {
        return text;
    }

    /// {@return the kind of violation that a feature trial must report; empty for a bug of the
    /// fault trials}
    String check() {
        return check;
    }

    long seed() {
        return seed;
    }

    List<Edit> edits() {
        return edits;
    }
}
