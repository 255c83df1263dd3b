package io.stoker.server.api.policy;

import io.stoker.api.policy.LimitUse;
import io.stoker.model.cost.BudgetWindow;
import io.stoker.model.cost.QueueLimits;
import io.stoker.model.queue.QueueSpec;
import io.stoker.scheduler.running.QueueUse;
import io.stoker.server.http.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A queue's limits and budgets beside their use, for replies and metrics.
public final class LimitUses {

    private static final double HOUR_MILLIS = 3_600_000;

    private final List<LimitUse> all = new ArrayList<>();
    private final String queue;
    private final long now;

    private LimitUses(String queue, long now) {
        this.queue = queue;
        this.now = now;
    }

    /// {@return those that the queue itself sets}
    public static List<LimitUse> of(QueueUse use, long now) {
        QueueSpec queue = use.queue();
        QueueLimits limits = queue.limits();
        var uses = new LimitUses(queue.name(), now);
        uses.add("max-gpus", "GPUs", queue.maxGpuMilli() / 1e3, use.countedGpuMilli() / 1e3, 0);
        uses.add("max-jobs", "jobs", queue.maxJobsRunning(), (double) use.countedJobs(), 0);
        uses.add("max-gpus-per-user", "GPUs", queue.maxGpuMilliPerUser() / 1e3, null, 0);
        uses.add("max-jobs-per-user", "jobs", queue.maxJobsPerUser(), null, 0);
        uses.add("max-memory", "MiB", limits.maxMemoryMib(), (double) use.memoryMib(), 0);
        uses.add("max-network", "Mbit/s", limits.maxNetworkMbps(), (double) use.networkMbps(), 0);
        uses.add("max-storage", "MiB", limits.maxStorageMib(), (double) use.storageMib(), 0);
        uses.add(
                "budget",
                "GPU-hours",
                queue.budgetGpuMillis() / HOUR_MILLIS,
                use.spentGpuMillis(now) / HOUR_MILLIS,
                queue.budgetWindowMillis());
        uses.add(
                "budget-dollars",
                "dollars",
                limits.budgetMicroDollars() / 1e6,
                use.spentMicroDollars(now) / 1e6,
                limits.budgetWindowMillis());
        uses.add(
                "budget-per-user",
                "GPU-hours",
                limits.userBudgetGpuMillis() / HOUR_MILLIS,
                null,
                limits.userWindowMillis());
        return uses.all;
    }

    private void add(
            String setting, String unit, double limit, @Nullable Double used, long window) {
        if (limit > 0) {
            all.add(
                    new LimitUse(
                            queue,
                            setting,
                            unit,
                            limit,
                            used,
                            Json.time(window == 0 ? 0 : BudgetWindow.end(window, now))));
        }
    }
}
