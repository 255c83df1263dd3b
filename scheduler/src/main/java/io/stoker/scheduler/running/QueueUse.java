package io.stoker.scheduler.running;

import io.stoker.model.cost.Meter;
import io.stoker.model.cost.Prices;
import io.stoker.model.queue.QueueSpec;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a queue uses, with the queues below it unless a method says otherwise. Immutable; anybody
/// may read it, at any later time.
public final class QueueUse {

    private final Usage usage = new Usage();
    private final QueueSpec queue;
    private final long[] held;
    private final Held charged = new Held();
    private final long countedGpuMilli;
    private final int countedJobs;
    private final long halfLifeMillis;
    private final List<Meter> meters;
    private final List<Meter> chargedMeters;
    private final @Nullable UserSpending spending;
    private final Prices prices;
    private final long checkpointBytes;

    QueueUse(Tenant tenant, long halfLifeMillis, Prices prices) {
        this.queue = tenant.spec;
        this.halfLifeMillis = halfLifeMillis;
        this.prices = prices;
        usage.restore(tenant.usage.image(queue.name()));
        held = tenant.held.all();
        charged.add(tenant.held);
        charged.add(tenant.below);
        countedGpuMilli = tenant.counted.gpuMilli();
        countedJobs = tenant.counted.jobs;
        meters = List.copyOf(tenant.meters.values());
        chargedMeters = tenant.metersBelow.isEmpty() ? meters : List.copyOf(tenant.chargedMeters());
        spending = tenant.spending == null ? null : tenant.spending.copy();
        checkpointBytes = tenant.checkpointBytes + tenant.checkpointBytesBelow;
    }

    public QueueSpec queue() {
        return queue;
    }

    /// {@return what the jobs hold that it pays for; read only}
    public Held charged() {
        return charged;
    }

    /// {@return what its limit on GPUs counts: also jobs that name it as their partition or QOS}
    public long countedGpuMilli() {
        return countedGpuMilli;
    }

    public int countedJobs() {
        return countedJobs;
    }

    /// {@return GPU-milliseconds that users have spent of the budget per user, without those at 0}
    public SortedMap<String, Long> spentByUser(long now) {
        var spent = new TreeMap<String, Long>();
        if (spending != null) {
            for (String user : spending.users()) {
                spent.put(user, spending.spentAt(user, now) / 1_000);
            }
            spent.values().removeIf(millis -> millis == 0);
        }
        return spent;
    }

    /// {@return the decayed average of the GPUs of its own jobs, in thousandths, all realms
    /// together}
    public long recentGpuMilli(long now) {
        long[] averages = usage.averagesAt(now, held, halfLifeMillis);
        long sum = 0;
        for (int i = 0; i < averages.length; i += 3) {
            sum += averages[i];
        }
        return sum;
    }

    /// {@return GPU-milliseconds spent of its budget in the window that `now` lies in}
    public long spentGpuMillis(long now) {
        return usage.spentAt(now, charged.gpuMilli(), queue) / 1_000;
    }

    /// {@return what its own jobs hold and have used of each GPU type, since the state was loaded}
    public List<Meter> meters() {
        return meters;
    }

    /// {@return what is spent of its budget in dollars in the window that `now` lies in}
    public long spentMicroDollars(long now) {
        return usage.microDollarsAt(now, chargedMeters, prices, queue.limits());
    }

    /// {@return what it would cost to keep what it holds between two times}
    public long microDollarsBetween(long from, long until) {
        return chargedMeters.stream()
                .mapToLong(meter -> prices.cost(meter.holding(from), until).microDollars())
                .sum();
    }

    public long memoryMib() {
        long sum = 0;
        for (int i = 2; i < held.length; i += 3) {
            sum += charged.amounts[i];
        }
        return sum;
    }

    public long networkMbps() {
        return charged.networkMbps;
    }

    /// {@return scratch space that is held, and the newest checkpoints of its unfinished jobs}
    public long storageMib() {
        return charged.scratchMib + Math.ceilDiv(checkpointBytes, 1 << 20);
    }
}
