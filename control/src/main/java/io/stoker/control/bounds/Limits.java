package io.stoker.control.bounds;

/// Bounds that are part of the replicated behaviour: changing one changes what a replay does, so
/// each is a constant of the release and not a setting.
public final class Limits {

    /// Terminal jobs kept in the state for people to look up.
    public static final int FINISHED_JOBS_KEPT = 10_000;

    /// Records of results that the state keeps, for jobs that have left it.
    public static final int RESULTS_KEPT = 100_000;

    /// What an ended job may take, by [JobBytes], without counting as large.
    public static final long SMALL_JOB_BYTES = 8 << 10;

    /// What the large ended jobs may take beyond [#SMALL_JOB_BYTES] each, without the newest.
    public static final long LARGE_JOBS_BYTES = 32 << 20;

    /// What all idempotency keys may take.
    public static final long KEYS_BYTES = 64 << 20;

    /// Most schedules: each is looked at whenever one is due.
    public static final int MOST_SCHEDULES = 1_000;

    /// Most tokens, those of dashboards included.
    public static final int MOST_TOKENS = 10_000;

    /// How long an idempotency key is remembered: 24 hours.
    public static final long KEY_KEPT_MILLIS = 86_400_000;

    /// Share of nodes, in thousandths, that automation may keep out of service through quarantined
    /// GPUs, and likewise through drains, without a person (invariant I10).
    public static final int QUARANTINE_SHARE_MILLI = 300;

    private Limits() {}
}
