package io.stoker.scheduler.quota;

import io.stoker.model.capacity.Realm;
import io.stoker.scheduler.order.Orders;
import io.stoker.scheduler.running.HalfLife;
import io.stoker.scheduler.running.Tenants;
import java.util.LinkedHashMap;
import java.util.Map;

/// The fair-share factor of the order `multifactor`, as points beside priority and ageing:
///
/// ```
/// points = 1,000 x 2^-(usage share / weight share)
/// ```
///
/// where a queue's usage is the GPUs it holds and held lately ([Usage]), its usage share is its
/// part of all queues' usage, and its weight share its part of all weights. A queue that uses just
/// its share has 500 points, one that used nothing 1,000. Weights are compared among all queues at
/// once; the order `fair` goes down the tree.
///
/// Source: Slurm's classic fair-share factor, `F = 2^(-U / S)`, in its multifactor priority
/// plug-in.
///
/// Worked example: queues `a` and `b` have weights 3 and 1 and use 8 GPUs each. The usage share of
/// both is 1/2; `a` has 1,000 x 2^-(2/3) = 630 points, `b` 1,000 x 2^-2 = 250: a job of `a` goes
/// before one of `b` that has up to 380 points more by priority and ageing.
///
/// What a cycle places counts at once for its queue, and for the sum of all as soon as this has
/// grown by 1/64. Mutable, one writer.
public final class SharePoints {

    /// Points of a queue that used nothing.
    static final long MOST = 1_000;

    private static final long ONE = 1L << 20;
    private static final long MOST_USAGE = 1L << 42;

    private static final class Share {
        final int weight;
        long usage;

        Share(int weight) {
            this.weight = weight;
        }
    }

    private final Map<String, Share> shares;
    private long totalUsage;
    private long countedUsage;
    private long totalWeight;
    private long steps;

    public SharePoints(Realm realm, Tenants tenants, long now) {
        shares = LinkedHashMap.newLinkedHashMap(tenants.queues().size());
        for (String queue : tenants.queues()) {
            hold(
                    weigh(queue, tenants.spec(queue).weight()),
                    tenants.weighedGpus(queue, realm, now));
        }
        countedUsage = totalUsage;
    }

    /// Counts the sum of all usage again if it has grown enough.
    ///
    /// @return whether it has, so that all points are others now
    public boolean recount() {
        if (totalUsage <= countedUsage + countedUsage / 64) {
            return false;
        }
        countedUsage = totalUsage;
        return true;
    }

    private Share weigh(String queue, int weight) {
        var share = new Share(weight);
        shares.put(queue, share);
        totalWeight += weight;
        steps++;
        return share;
    }

    /// A queue took GPUs.
    public void hold(String queue, long gpuMilli) {
        Share share = shares.get(queue);
        hold(share == null ? weigh(queue, 1) : share, gpuMilli);
    }

    private void hold(Share share, long gpuMilli) {
        share.usage += gpuMilli;
        totalUsage += gpuMilli;
    }

    /// {@return its points, in thousandths}
    public long milliPoints(String queue) {
        Share share = shares.get(queue);
        long used = share == null ? 0 : Math.min(MOST_USAGE, share.usage);
        long all = Math.min(MOST_USAGE, countedUsage);
        if (share == null || used <= 0 || all <= 0) {
            return MOST * 1_000;
        }
        long usageShare = used * ONE / all;
        long weightShare = Math.max(1, share.weight * ONE / Math.max(1, totalWeight));
        return HalfLife.times(MOST * 1_000, HalfLife.factor(usageShare, weightShare));
    }

    /// {@return how far its points put its jobs forward, in the unit of [Orders.Priority]}
    public long lead(String queue) {
        steps++;
        return milliPoints(queue) * (Orders.MILLIS_PER_HOUR / 1_000);
    }

    /// {@return how often the usage or the points of a queue were read}
    public long steps() {
        return steps;
    }
}
