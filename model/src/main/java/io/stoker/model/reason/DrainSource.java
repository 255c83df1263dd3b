package io.stoker.model.reason;

/// Who drained a node, which decides who may return it.
///
/// @param pool for [Kind#POOL], its name; otherwise empty
public record DrainSource(Kind kind, String pool) {

    /// Also the source of a node that is not drained.
    public static final DrainSource OPERATOR = new DrainSource(Kind.OPERATOR, "");

    public static final DrainSource HEALTH_CHECK = new DrainSource(Kind.HEALTH_CHECK, "");
    public static final DrainSource DISK_FULL = new DrainSource(Kind.DISK_FULL, "");
    public static final DrainSource KERNEL_LOG = new DrainSource(Kind.KERNEL_LOG, "");
    public static final DrainSource NOT_READY = new DrainSource(Kind.NOT_READY, "");
    public static final DrainSource NODE_TEST = new DrainSource(Kind.NODE_TEST, "");
    public static final DrainSource STUCK_WORKER = new DrainSource(Kind.STUCK_WORKER, "");
    public static final DrainSource HOOK = new DrainSource(Kind.HOOK, "");
    public static final DrainSource FAILING_JOBS = new DrainSource(Kind.FAILING_JOBS, "");
    public static final DrainSource KUBERNETES = new DrainSource(Kind.KUBERNETES, "");

    /// Who ends a [Kind#KUBERNETES] drain. The space tells it from a user.
    public static final String KUBERNETES_ACTOR = "Kubernetes node";

    public enum Kind {
        OPERATOR,
        /// The site's health check or missing hardware; ends when the agent reports no problem.
        HEALTH_CHECK,
        /// Outside the limit of automatic drains.
        DISK_FULL,
        /// Only an operator ends it.
        KERNEL_LOG,
        /// A prolog or an epilog failed; ends when the health check has passed since.
        HOOK,
        POOL,
        /// The Kubernetes node is cordoned or not ready.
        KUBERNETES,
        /// The GPU driver or the agent's disk does not answer. Outside the limit, because all nodes
        /// can boot together.
        NOT_READY,
        /// The node test has not passed. Outside the limit; any other drain replaces it.
        NODE_TEST,
        /// A stop is overdue; ends when the worker is gone.
        STUCK_WORKER,
        /// The node keeps failing work that runs elsewhere. The leader tries it again later.
        FAILING_JOBS
    }

    public static DrainSource ofPool(String pool) {
        return new DrainSource(Kind.POOL, pool);
    }

    /// {@return whether agents' reports caused the drain}
    public boolean isAutomatic() {
        return switch (kind) {
            case HEALTH_CHECK, DISK_FULL, KERNEL_LOG, HOOK, NOT_READY, STUCK_WORKER, FAILING_JOBS ->
                    true;
            case OPERATOR, POOL, KUBERNETES, NODE_TEST -> false;
        };
    }

    /// {@return the stored form, such as `DISK_FULL` or `POOL:spot`}
    public String code() {
        return pool.isEmpty() ? kind.name() : kind + ":" + pool;
    }

    /// @throws IllegalArgumentException for an unknown code
    public static DrainSource parse(String code) {
        String[] parts = code.split(":", 2);
        return new DrainSource(Kind.valueOf(parts[0]), parts.length == 1 ? "" : parts[1]);
    }
}
