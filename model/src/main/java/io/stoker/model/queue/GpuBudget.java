package io.stoker.model.queue;

import io.stoker.model.cost.BudgetWindow;
import java.util.ArrayList;
import java.util.List;

/// The GPU time that jobs in a queue and below it may hold in each window.
///
/// @param user whose jobs count; empty for everybody's
/// @param window see [BudgetWindow]
public record GpuBudget(String queue, String user, long gpuMillis, long window) {

    /// {@return those that a queue sets for a user's job}
    public static List<GpuBudget> of(QueueSpec queue, String user) {
        var all = new ArrayList<GpuBudget>();
        if (queue.hasBudget()) {
            all.add(
                    new GpuBudget(
                            queue.name(), "", queue.budgetGpuMillis(), queue.budgetWindowMillis()));
        }
        if (queue.limits().hasUserBudget()) {
            all.add(
                    new GpuBudget(
                            queue.name(),
                            user,
                            queue.limits().userBudgetGpuMillis(),
                            queue.limits().userWindowMillis()));
        }
        return all;
    }

    public long windowEnd(long at) {
        return BudgetWindow.end(window, at);
    }

    /// {@return such as `the budget of user ada in queue lab`}
    public String title() {
        return "the budget of %squeue %s"
                .formatted(user.isEmpty() ? "" : "user " + user + " in ", queue);
    }
}
