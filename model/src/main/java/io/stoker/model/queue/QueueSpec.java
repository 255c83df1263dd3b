package io.stoker.model.queue;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.JobSpec;
import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.measure.IdleAction;
import io.stoker.model.text.HostList;
import io.stoker.model.text.Plural;
import java.math.BigDecimal;
import java.util.List;

/// A tenant's place: its share of the cluster and its limits.
///
/// Limits stop new starts only: a limit below what runs already evicts nobody. Quotas, limits and
/// budgets count a queue and those below it, and a pause holds there too.
///
/// @param name path such as `research/vision`
/// @param paused whether its jobs are kept from starting
/// @param weight its share against the queues beside it under the order `fair`, 1 to 1,000,000
/// @param quotaGpuMilli GPUs it may count on, in thousandths; 0 for none
/// @param borrowGpuMilli GPUs it may hold beyond its quota while its cousins leave them idle, in
///   thousandths; [#UNLIMITED] for as many as there are
/// @param lendGpuMilli GPUs of its quota that cousins may hold while it leaves them idle, in
///   thousandths; [#UNLIMITED] for all of it
/// @param maxGpuMilli GPUs its jobs may hold together, in thousandths; 0 for no limit
/// @param maxJobsRunning jobs that may hold a place at once; 0 for no limit
/// @param maxGpuMilliPerUser GPUs that jobs of one user may hold here, in thousandths; 0 for no
///   limit
/// @param maxJobsPerUser jobs of one user that may hold a place here at once; 0 for no limit
/// @param budgetGpuMillis GPU-milliseconds its jobs may hold in each window; 0 for no budget
/// @param budgetWindowMillis see [BudgetWindow]; 0 exactly when there is no budget
/// @param order the order of its own jobs among themselves, empty for the cluster's
/// @param place the placement of its jobs, empty for the cluster's
/// @param limits its budget in dollars and its limits on memory, network and storage
/// @param admission which jobs it accepts
/// @param tier see [QueueTiers]; 0 for that of the queue above
/// @param protectsJobs whether its jobs, and those of the queues below, are never preempted
/// @param idleGpusMillis see [io.stoker.model.feature.IdleRule]; 0 for the rule of the queue above
/// @param powerWatts the `power` of jobs that set none; 0 for that of the queue above
/// @param noInherit the settings that it does not take from the queues above
/// @param owns a [HostList] of the nodes that other queues use only as guests; empty for none
@RecordBuilder
public record QueueSpec(
        String name,
        boolean paused,
        int weight,
        long quotaGpuMilli,
        long borrowGpuMilli,
        long lendGpuMilli,
        long maxGpuMilli,
        int maxJobsRunning,
        long maxGpuMilliPerUser,
        int maxJobsPerUser,
        long budgetGpuMillis,
        long budgetWindowMillis,
        String order,
        String place,
        QueueLimits limits,
        QueueAdmission admission,
        int tier,
        boolean protectsJobs,
        long idleGpusMillis,
        IdleAction idleAction,
        int powerWatts,
        List<InheritedSetting> noInherit,
        String owns) {

    /// No limit on what is borrowed or lent.
    public static final long UNLIMITED = -1;

    /// The largest weight; the smallest is 1.
    public static final int MAX_WEIGHT = 1_000_000;

    /// As for Slurm's `PriorityTier`.
    public static final int MAX_TIER = 65_533;

    /// The largest quota and limit of GPUs, in thousandths.
    public static final long MAX_GPU_MILLI = 1_000_000_000_000L;

    /// The largest limit of jobs.
    public static final int MAX_JOBS = 1_000_000_000;

    /// The largest budget: a million GPUs for 30 years.
    public static final long MAX_BUDGET_GPU_MILLIS = 1_000_000_000_000_000L;

    /// The longest window: 366 days.
    public static final long MAX_WINDOW_MILLIS = BudgetWindow.MAX_MILLIS;

    /// A shorter time would rest on too few readings.
    public static final long MIN_IDLE_MILLIS = 10_000;

    public QueueSpec {
        name = JobSpec.requireText("queue", name, 128);
        noInherit =
                noInherit.isEmpty() ? List.of() : noInherit.stream().distinct().sorted().toList();
        // Each submission asks whether it is open, which the shared instance answers at once.
        admission = admission.isOpen() ? QueueAdmission.OPEN : admission;
        require("owns", owns.length(), 0, QueueAdmission.MAX_NODES_LENGTH);
        require("weight", weight, 1, MAX_WEIGHT);
        require("tier", tier, 0, MAX_TIER);
        if (idleGpusMillis != 0 && idleGpusMillis < MIN_IDLE_MILLIS) {
            throw new IllegalArgumentException(
                    "idleGpusSeconds: expected at least 10 s, or none, found %s s"
                            .formatted(idleGpusMillis / 1e3));
        }
        require("quotaGpuMilli", quotaGpuMilli, 0, MAX_GPU_MILLI);
        require("borrowGpuMilli", borrowGpuMilli, UNLIMITED, MAX_GPU_MILLI);
        require("lendGpuMilli", lendGpuMilli, UNLIMITED, MAX_GPU_MILLI);
        if (lendGpuMilli > quotaGpuMilli) {
            throw new IllegalArgumentException(
                    "queue.lendGpuMilli: expected at most the quota of %s, found %s"
                            .formatted(gpuText(quotaGpuMilli), gpuText(lendGpuMilli)));
        }
        require("maxGpuMilli", maxGpuMilli, 0, MAX_GPU_MILLI);
        require("maxJobsRunning", maxJobsRunning, 0, MAX_JOBS);
        require("maxGpuMilliPerUser", maxGpuMilliPerUser, 0, MAX_GPU_MILLI);
        require("maxJobsPerUser", maxJobsPerUser, 0, MAX_JOBS);
        require("budgetGpuMillis", budgetGpuMillis, 0, MAX_BUDGET_GPU_MILLIS);
        require(
                "budgetWindowMillis",
                BudgetWindow.longestMillis(budgetWindowMillis),
                0,
                MAX_WINDOW_MILLIS);
        if (budgetGpuMillis > 0 == (budgetWindowMillis == 0)) {
            throw new IllegalArgumentException(
                    "queue.budgetWindowMillis: a budget and its window come together, found %d for a budget of %d"
                            .formatted(budgetWindowMillis, budgetGpuMillis));
        }
    }

    /// {@return thousandths as a number of GPUs, with that word}
    public static String gpuText(long milli) {
        return Plural.of(BigDecimal.valueOf(milli, 3).stripTrailingZeros().toPlainString(), "GPU");
    }

    /// A queue of weight 1 without limits.
    public QueueSpec(String name, boolean paused) {
        this(
                name,
                paused,
                1,
                0,
                UNLIMITED,
                UNLIMITED,
                0,
                0,
                0,
                0,
                0,
                0,
                "",
                "",
                QueueLimits.NONE,
                QueueAdmission.OPEN,
                0,
                false,
                0,
                IdleAction.WARN,
                0,
                List.of(),
                "");
    }

    static void require(String field, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    "queue.%s: expected %d to %d, found %d".formatted(field, least, most, value));
        }
    }

    /// {@return a builder that starts from this one}
    public QueueSpecBuilder toBuilder() {
        return QueueSpecBuilder.builder(this);
    }

    /// {@return this queue, paused or open}
    public QueueSpec withPaused(boolean now) {
        return toBuilder().paused(now).build();
    }

    /// {@return this queue with another weight}
    public QueueSpec withWeight(int other) {
        return toBuilder().weight(other).build();
    }

    /// {@return this queue with these limits on all its jobs together}
    public QueueSpec withLimits(long gpuMilli, int jobs) {
        return toBuilder().maxGpuMilli(gpuMilli).maxJobsRunning(jobs).build();
    }

    /// {@return this queue with this quota, which it may exceed and lend without a limit}
    public QueueSpec withQuota(long gpuMilli) {
        return toBuilder().quotaGpuMilli(gpuMilli).build();
    }

    /// {@return whether it has a say in who may hold what: a quota, or a limit on borrowing}
    public boolean hasQuota() {
        return quotaGpuMilli > 0 || borrowGpuMilli != UNLIMITED;
    }

    /// {@return this queue with this many GPU-milliseconds for each window}
    public QueueSpec withBudget(long gpuMillis, long windowMillis) {
        return toBuilder().budgetGpuMillis(gpuMillis).budgetWindowMillis(windowMillis).build();
    }

    /// {@return when the budget's window that `at` lies in ends, epoch ms}
    public long windowEnd(long at) {
        return BudgetWindow.end(budgetWindowMillis, at);
    }

    /// {@return whether it has a budget}
    public boolean hasBudget() {
        return budgetGpuMillis > 0;
    }

    /// {@return this queue with these limits on each user's jobs}
    public QueueSpec withUserLimits(long gpuMilli, int jobs) {
        return toBuilder().maxGpuMilliPerUser(gpuMilli).maxJobsPerUser(jobs).build();
    }

    /// {@return whether it limits what one user may have here}
    public boolean limitsUsers() {
        return maxGpuMilliPerUser > 0 || maxJobsPerUser > 0;
    }
}
