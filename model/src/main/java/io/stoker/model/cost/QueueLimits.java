package io.stoker.model.cost;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.queue.QueueSpec;

/// A queue's budgets in dollars and per user, and its limits on what is not a GPU. 0 is no limit.
///
/// @param budgetMicroDollars what its jobs may cost in each window
/// @param budgetWindowMillis see [BudgetWindow]
/// @param maxStorageMib scratch space of its workers and the newest checkpoint of each job that has
///   not ended
/// @param hardBudget whether a spent budget, in dollars or GPU time, stops jobs that declare no run
///   time
/// @param userBudgetGpuMillis GPU-milliseconds that the jobs of one user may hold in each window
@RecordBuilder
public record QueueLimits(
        long budgetMicroDollars,
        long budgetWindowMillis,
        long maxMemoryMib,
        long maxNetworkMbps,
        long maxStorageMib,
        boolean hardBudget,
        long userBudgetGpuMillis,
        long userWindowMillis) {

    public static final QueueLimits NONE = new QueueLimits(0, 0, 0, 0, 0, false, 0, 0);

    /// A billion dollars.
    public static final long MAX_MICRO_DOLLARS = 1_000_000_000_000_000L;

    public static final long MAX_AMOUNT = 1_000_000_000_000L;

    public QueueLimits {
        require("budgetDollars", budgetMicroDollars, MAX_MICRO_DOLLARS);
        requireWindow("dollarWindowSeconds", budgetWindowMillis);
        require("budgetPerUserGpuSeconds", userBudgetGpuMillis, QueueSpec.MAX_BUDGET_GPU_MILLIS);
        requireWindow("budgetPerUserWindowSeconds", userWindowMillis);
        require("maxMemoryMib", maxMemoryMib, MAX_AMOUNT);
        require("maxNetworkMbps", maxNetworkMbps, MAX_AMOUNT);
        require("maxStorageMib", maxStorageMib, MAX_AMOUNT);
        if (userBudgetGpuMillis > 0 == (userWindowMillis == 0)) {
            throw new IllegalArgumentException(
                    "queue.budgetPerUserWindowSeconds: expected a budget per user and its window together, found only one of them");
        }
        if (budgetMicroDollars > 0 == (budgetWindowMillis == 0)) {
            throw new IllegalArgumentException(
                    "queue.dollarWindowSeconds: expected a budget in dollars and its window together, found only one of them");
        }
    }

    private static void requireWindow(String field, long window) {
        require(field, BudgetWindow.longestMillis(window), BudgetWindow.MAX_MILLIS);
    }

    private static void require(String field, long value, long max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(
                    "queue.%s: expected 0 to %d, found %d".formatted(field, max, value));
        }
    }

    public boolean any() {
        return (budgetMicroDollars | maxMemoryMib | maxNetworkMbps | maxStorageMib) != 0;
    }

    public boolean hasUserBudget() {
        return userBudgetGpuMillis > 0;
    }

    public boolean hasBudget() {
        return budgetMicroDollars > 0;
    }

    /// {@return when the budget's window around `at` began}
    public long windowStart(long at) {
        return BudgetWindow.start(budgetWindowMillis, at);
    }

    public long windowEnd(long at) {
        return BudgetWindow.end(budgetWindowMillis, at);
    }

    public QueueLimits withBudget(long microDollars, long windowMillis) {
        return QueueLimitsBuilder.builder(this)
                .budgetMicroDollars(microDollars)
                .budgetWindowMillis(windowMillis)
                .build();
    }

    public QueueLimits withAmounts(long memoryMib, long networkMbps, long storageMib) {
        return QueueLimitsBuilder.builder(this)
                .maxMemoryMib(memoryMib)
                .maxNetworkMbps(networkMbps)
                .maxStorageMib(storageMib)
                .build();
    }

    public QueueLimits withHardBudget(boolean hard) {
        return QueueLimitsBuilder.builder(this).hardBudget(hard).build();
    }
}
