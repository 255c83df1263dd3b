package io.stoker.model.level;

import java.util.Locale;

/// What each [FeatureLevel] switches on. Only this class knows levels; other code asks by name, as
/// in `state.has(ClusterFeature.NODE_TESTS)`.
///
/// Names and their order are not stored. The level of a released feature never changes. Up to
/// [FeatureLevel#OLDEST_SERVED], a feature is listed only while the replay of a journal asks for
/// it.
public enum ClusterFeature {
    // Release 0.1.0
    BASE(1),
    SIMILAR_JOBS(2),

    // Release 0.2.0-preview
    ACKNOWLEDGED_FAULTS(3),
    NODE_TIME_LIMITS(3),
    WITNESSES(3),
    AUTOMATIC_DRAINS(5),
    HEALTH_MODES(5),
    SERVICES(5),
    ACCOUNT_REFUSAL_LIMITS(6),
    GPU_VARIANTS(6),
    LIVE_LABEL_CHANGES(6),
    PRICES(6),
    SIMULATED_SAVES(6),
    SPARES_BY_RISK(6),
    INTERACTIVE_JOBS(7),
    UPLOADS(7),

    // Release 0.2.0
    FULL_DISK_DRAINS(8),
    JOINT_CLAIMS(8),
    MIG_PROFILE_MATCHING(8),
    NODE_CAPABILITIES(8),
    POOL_NODE_NUMBERS(8),
    RESERVATION_REPAIRS(8),
    ROLE_SELECTORS(8),
    RULES_FOR_PROMISES(8),
    SCHEDULING_RULES(8),
    UNORDERED_JOB_REMOVAL(8),
    USEFUL_SESSIONS(9),
    USER_OBJECT_LIMITS(9),
    WORKER_REPLACEMENTS(10),
    LAUNCHERS(11),
    SCRIPT_CONTAINERS(11),
    WHOLE_NODES(11),
    ENGINE_KEYS(12),
    HELD_MODEL_NAMES(12),
    REVISION_ROUTES(12),
    GROWING_NODES(13),
    POD_CHANGES(13),
    POD_SETTINGS(13),
    FIXED_POD_QUEUES(14),
    KUBERNETES_RACK_CHANGES(14),
    POD_RESIZES(14),
    REFUSED_NODES(14),

    // Release 0.3.0
    BACKDATED_EXITS(15),
    BATCH_INFERENCE(15),
    DEFAULT_TASK_CORES(15),
    DEFERRED_DRAINS(15),
    GRACE_LIMITS(15),
    HARDWARE_PLACEMENT(15),
    IMEX_CHANNELS(15),
    JOB_RELEASE_TIMES(15),
    LATE_PRICE_BINDING(15),
    LIMITS_AFTER_EVICTIONS(15),
    LIVE_HARDWARE_CHANGES(15),
    LIVE_TOPOLOGY_CHANGES(15),
    LONGER_PROMISE_SEARCHES(15),
    MOUNTS(15),
    NODE_TESTS(15),
    NO_REQUEUE(15),
    OPERATOR_SETTINGS(15),
    OVERDUE_PLACES(15),
    POD_PREEMPTIONS(15),
    POD_RESIZE_LIMITS(15),
    QUOTA_SHARES(15),
    REASON_CODES(15),
    RESERVED_DOMAINS(15),
    RUN_TIME_OVERRUNS(15),
    SEGMENT_ADMISSION(15),
    SETUP_COMMANDS(15),
    STORED_NOTIFICATIONS(15),
    USEFUL_CANCELLED_WORK(15),
    WARM_SPARES(15),

    // Release 0.4.0
    EXPIRED_LEASES(16),
    FRAMEWORK_CHECKPOINTS(16),
    IDLE_GPUS(16),
    REFUSED_STARTS(16),
    RERUNS(16),
    SILENT_PEER_FAILURES(16),
    STUCK_WORKERS(16),

    // Release 0.5.0
    AUTOMATIC_HOLDS(17),
    GPU_FAULT_HOLDS(17),
    KUBERNETES_DRAINS(17),
    MEMORY_KILLS(17),
    LOWERED_SIZE_RETRIES(17),
    SCHEDULES_AWAIT_STOPS(17),
    KERNEL_ERRORS_IN_DRAINS(17),
    RESERVED_NAMES(17),
    OWNED_NODES(17, "queues that own nodes"),
    UNASSIGNED_LENDING(17, "the policy lendUnassigned"),
    QUOTA_REMOVALS(17),
    INHERITED_MEMBERS_KEPT(17),
    INPUT_NODES(17),
    QUEUE_NO_INHERIT(17, "queues with noInherit"),
    RESUME_CHOICES(17),

    // Release 0.6.0
    DEFAULT_ENGINE_KEYS(18),
    NESTED_LIMITS(18),
    USER_AND_MONTH_BUDGETS(18, "budgets per user or per month"),
    UNCONFIRMED_NAMES(18),
    KEYS_END_WITH_TOKENS(18, "keys that end with their tokens"),
    PRIVATE_VARIABLES(18),
    INTERRUPTED_EXITS(18),
    SECRET_HOLDS(18),
    AGEING_WHILE_READY(18),
    EXCLUSIVE_GUESTS(18),
    IGNORED_MEMORY_KILLS(18, "retry rules with the action ignore"),
    NAMED_ROUTE_RETRIES(18, "services that name route.retries: 2"),
    STRICT_SHELL(18),
    STRICT_PODS(18),
    FAILED_JOBS_RESUME(18, "requeues that resume failed jobs"),
    SETUP_KEYS(18, "jobs with setupKey"),
    SEARCHES(18, "sweeps with search"),
    SEALED_RESULTS(18),
    DEFERRED_IO_CHANGES(18),
    ROLE_PROGRAMS(18, "roles with their own programs"),
    WORKFLOW_RUNS(18, "a workflow's services, schedule and named steps"),
    JOB_SETS(18, "one change to many jobs"),
    APPLIED_SETTINGS(18, "files of settings"),
    JOB_ACCOUNTS(18);

    private final int level;
    private final String description;

    ClusterFeature(int level) {
        this(level, "");
    }

    ClusterFeature(int level, String description) {
        this.level = level;
        this.description = description;
    }

    public int level() {
        return level;
    }

    /// {@return whether a cluster, an agent or a reader of this level has the feature}
    public boolean isOn(int featureLevel) {
        return featureLevel >= level;
    }

    /// {@return the subject of "... need feature level 9"; by default, the name in lower case}
    public String description() {
        return description.isEmpty()
                ? name().toLowerCase(Locale.ROOT).replace('_', ' ')
                : description;
    }
}
