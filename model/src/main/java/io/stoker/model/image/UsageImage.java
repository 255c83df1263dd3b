package io.stoker.model.image;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.stoker.model.capacity.Realm;
import java.util.List;

/// What a queue has used, as it stood when its holdings last changed.
///
/// @param queue its name
/// @param at when that was, epoch ms
/// @param averages decayed averages of what it held, by realm and in it GPUs in thousandths, CPUs
///   in thousandths and MiB, each times 2^20
/// @param spentGpuMillis GPU-milliseconds held in the budget's window that `at` lies in, times
///   thousandths of a GPU
/// @param spentMicroDollars the cost of what was held in the window of the budget in dollars
/// @param users by name and realm; empty unless the policy `userShare` is on
/// @param spenders by name; empty unless the queue has a budget per user
@RecordBuilder
public record UsageImage(
        String queue,
        long at,
        List<Long> averages,
        long spentGpuMillis,
        long spentMicroDollars,
        List<OfUser> users,
        List<Spender> spenders) {

    /// What one user has spent of the budget per user, in the window that `at` lies in.
    ///
    /// @param spent GPU-milliseconds times thousandths of a GPU
    public record Spender(String user, long at, long spent) {}

    /// What one user has used in the queue.
    ///
    /// @param average the decayed average at `at`, in thousandths of a GPU times 2^20
    /// @param startedAt when the user's job `startedJob` was placed, as the last so far
    public record OfUser(
            String user, Realm realm, long at, long average, long startedAt, long startedJob) {}

    /// How many averages there are.
    public static final int AVERAGES = 3 * Realm.values().length;

    public UsageImage {
        averages = List.copyOf(averages);
        users = List.copyOf(users);
        spenders = List.copyOf(spenders);
        if (averages.size() != AVERAGES) {
            throw new IllegalArgumentException(
                    "usage.averages: expected %d, found %d".formatted(AVERAGES, averages.size()));
        }
    }
}
