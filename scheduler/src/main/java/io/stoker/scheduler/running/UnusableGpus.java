package io.stoker.scheduler.running;

import io.stoker.model.JobSpec;
import io.stoker.model.StopRules;
import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.RunningGang;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/// What running gangs count as for quotas beside their GPUs ([NodeShares]), by queue. A gang is
/// read again when it has changed, and all are when a node has. One writer.
public final class UnusableGpus {

    /// Thousandths of GPUs.
    ///
    /// @param extra what live gangs make unusable
    /// @param protectedExtra the same of gangs that cannot be reclaimed in time, live or not
    /// @param slowGpus the GPUs of gangs that are [Tenants#isSlowToStop]
    /// @param stopping all that gangs count as that are in more than the default grace period
    public record Use(long extra, long protectedExtra, long slowGpus, long stopping) {
        public static final Use NONE = new Use(0, 0, 0, 0);

        public static Use of(JobSpec job, long gpuMilli, long extra, boolean live) {
            boolean slow = Tenants.isSlowToStop(job);
            return new Use(
                    live ? extra : 0,
                    slow || Tenants.isProtected(job) ? extra : 0,
                    slow ? gpuMilli : 0,
                    live || StopRules.longStopMillis(job) == 0 ? 0 : gpuMilli + extra);
        }

        public Use plus(Use other) {
            return new Use(
                    extra + other.extra,
                    protectedExtra + other.protectedExtra,
                    slowGpus + other.slowGpus,
                    stopping + other.stopping);
        }

        public Use times(int sign) {
            return new Use(sign * extra, sign * protectedExtra, sign * slowGpus, sign * stopping);
        }
    }

    private record Counted(String queue, Use use) {}

    private final FreeIndex free;
    private final Map<RunningGang, Counted> byGang = new LinkedHashMap<>();
    private final Map<String, Use> byQueue = new LinkedHashMap<>();
    private final Set<RunningGang> changed = new LinkedHashSet<>();
    private NodeShares shares;

    UnusableGpus(FreeIndex free, Collection<RunningGang> gangs) {
        this.free = free;
        this.shares = new NodeShares(free);
        gangs.forEach(this::changed);
    }

    void changed(RunningGang gang) {
        JobSpec job = gang.job().spec();
        if (byGang.remove(gang) instanceof Counted old) {
            add(old, -1);
        }
        if (gang.held().isEmpty()) {
            changed.remove(gang);
        } else if (NodeShares.mayAdd(job)
                || Tenants.isSlowToStop(job)
                || !gang.live() && StopRules.longStopMillis(job) > 0) {
            changed.add(gang);
        }
    }

    private void add(Counted counted, int sign) {
        Use sum = byQueue.getOrDefault(counted.queue(), Use.NONE).plus(counted.use().times(sign));
        byQueue.compute(counted.queue(), (_, _) -> sum.equals(Use.NONE) ? null : sum);
    }

    /// {@return the shares of the present nodes, with all sums brought up to date}
    public NodeShares shares() {
        if (!shares.isCurrent()) {
            shares = new NodeShares(free);
            changed.addAll(byGang.keySet());
            byGang.clear();
            byQueue.clear();
        }
        for (RunningGang gang : changed) {
            JobSpec job = gang.job().spec();
            var counted =
                    new Counted(
                            job.queue(),
                            Use.of(
                                    job,
                                    gang.heldGpuMilli(),
                                    shares.held(job, gang.held()),
                                    gang.live()));
            byGang.put(gang, counted);
            add(counted, 1);
        }
        changed.clear();
        return shares;
    }

    public Use of(RunningGang gang) {
        shares();
        return byGang.get(gang) instanceof Counted counted ? counted.use() : Use.NONE;
    }

    public Use of(String queue) {
        shares();
        return byQueue.getOrDefault(queue, Use.NONE);
    }

    public void forEachQueue(BiConsumer<String, Use> action) {
        shares();
        byQueue.forEach(action);
    }

    /// {@return the most that so many workers of a job may make unusable}
    public long most(JobSpec job, int places) {
        return NodeShares.mayAdd(job) ? shares().most(job, places) : 0;
    }
}
