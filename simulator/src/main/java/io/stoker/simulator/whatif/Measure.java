package io.stoker.simulator.whatif;

/// What is compared between two courses of a cluster.
public enum Measure {
    /// How long a job waits for a place, with all the times that it has to wait again; of jobs that
    /// wait at the begin or later, from when they began to.
    WAIT_MEAN("waitSeconds.mean", "wait, mean", Unit.SECONDS),
    /// Nine in ten jobs wait no longer.
    WAIT_P90("waitSeconds.p90", "wait, p90", Unit.SECONDS),
    /// The median over users of each one's mean wait.
    WAIT_MEDIAN_USER("waitSeconds.medianUser", "wait, median user", Unit.SECONDS),
    /// Until the last job that waits has its place; absent when one never gets any.
    QUEUE_EMPTY("queueEmptySeconds", "queue empty after", Unit.SECONDS),
    /// GPU time held of the GPU time there was until then.
    GPUS_IN_USE("gpuAllocatedRatio", "GPUs in use until then", Unit.RATIO),
    /// Until the last job has ended that can; absent when one fails again and again.
    WORK_DONE("workDoneSeconds", "all work done after", Unit.SECONDS),
    /// Jobs that never get a place, or are refused when they come.
    NEVER_START("jobsNeverStarted", "jobs that never start", Unit.COUNT),
    /// Jobs that miss their deadline.
    DEADLINES_MISSED("deadlinesMissed", "deadlines missed", Unit.COUNT),
    /// Runs that were stopped for other jobs or because their node was lost.
    INTERRUPTED("runsInterrupted", "runs interrupted", Unit.COUNT),
    /// GPU time of runs whose work was thrown away: they were stopped, and no checkpoint held it.
    WORK_LOST("gpuHoursLost", "work lost", Unit.GPU_HOURS),
    /// GPU time held until the work is done, at the price of its GPUs.
    COST_USED("costDollars", "cost of GPUs in use", Unit.DOLLARS),
    /// All GPU time until the work is done, held or not.
    COST_ALL("capacityCostDollars", "cost of all GPUs", Unit.DOLLARS);

    /// What a measure counts in.
    public enum Unit {
        SECONDS,
        RATIO,
        COUNT,
        GPU_HOURS,
        DOLLARS
    }

    private final String key;
    private final String words;
    private final Unit unit;

    Measure(String key, String words, Unit unit) {
        this.key = key;
        this.words = words;
        this.unit = unit;
    }

    /// {@return its name in results}
    public String key() {
        return key;
    }

    /// {@return its name for people}
    public String words() {
        return words;
    }

    /// {@return what it counts in}
    public Unit unit() {
        return unit;
    }
}
