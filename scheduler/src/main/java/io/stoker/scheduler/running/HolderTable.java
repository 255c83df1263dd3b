package io.stoker.scheduler.running;

import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.ChangeLog;
import io.stoker.scheduler.job.LostWork;
import io.stoker.scheduler.job.PendingJob;
import io.stoker.scheduler.job.RunningGang;
import io.stoker.scheduler.order.Order;
import io.stoker.scheduler.order.Orders;
import io.stoker.scheduler.running.RunningJobs.Holding;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Who might be stopped on each node, as plain numbers: a row a node with an entry a gang, those
/// furthest behind first. A search reads these rows instead of gangs, jobs and their rules, which
/// lie all over the memory.
///
/// Rows are made once, then kept by what the log of [RunningJobs] says: reading what changed costs
/// its nodes. A price is kept as a line in time ([LostWork#steadyUntil]); its row is read again
/// when the line turns. Where the order looks at progress, rows are read again whenever time has
/// passed. Mutable, one writer.
public final class HolderTable {

    /// What makes one gang come before another: rows are sorted by it.
    ///
    /// @param order how jobs are compared
    /// @param byOrder whether the order says who is furthest behind; else the priority does
    public record Ranks(Order order, boolean byOrder) {}

    private static final int WIDTH = 7;
    private static final int ORDER_MAJOR = 0;
    private static final int ORDER_MINOR = 1;
    private static final int PRIORITY_QUEUE_GPUS = 2;
    private static final int MAY_STOP_AT = 3;
    private static final int RATE = 4;
    private static final int SINCE = 5;
    private static final int TIER = 6;
    private static final int GPU_BITS = 8;
    private static final int MOST_GPUS = (1 << GPU_BITS) - 1;
    private static final int BLOCK = 64;

    /// Beyond so many [OfferBounds], jobs of different priorities share looser ones.
    private static final int MAX_BOUNDS = 24;

    private static final long[] NOTHING = {};
    private static final RunningGang[] NOBODY = {};

    private final RunningJobs running;
    private final Map<String, Integer> queues = new LinkedHashMap<>();
    private Ranks ranks = new Ranks(new Orders.Fifo(), true);
    private long[][] rows = new long[0][];
    private RunningGang[][] gangs = new RunningGang[0][];
    private int[] sizes = new int[0];

    /// By node: the GPUs of gangs that are not about to give them back.
    private long[] heldMasks = new long[0];

    /// By node: when its row must be read again.
    private long[] turnsAt = new long[0];

    /// By block of nodes: the earliest of [#turnsAt].
    private long[] blockTurnsAt = new long[0];

    /// By block of nodes: a time by which all gangs there have run for their minimum time.
    private long[] protectedUntil = new long[0];

    private final ChangeLog changes = new ChangeLog(4_096);
    private final Map<OfferBounds.Key, OfferBounds> bounds = new LinkedHashMap<>();
    private long readUpTo;
    private long tiersVersion;
    private boolean tiered;
    private long now;

    HolderTable(RunningJobs running) {
        this.running = running;
    }

    /// Brings the rows up to date.
    public void refresh(Ranks wanted, long at) {
        ChangeLog log = running.moved();
        boolean all =
                !wanted.equals(ranks)
                        || !log.holds(readUpTo)
                        || at < now
                        || tiersVersion != running.tenants().tiersVersion();
        tiersVersion = running.tenants().tiersVersion();
        tiered = running.tenants().anyTier();
        now = at;
        ranks = wanted;
        grow(running.nodeLimit());
        long end = log.written();
        for (long change = all ? end : readUpTo; change < end; change++) {
            invalidate(log.at(change));
        }
        for (int block = 0; block < blockTurnsAt.length; block++) {
            if (all || at >= blockTurnsAt[block]) {
                long earliest = Long.MAX_VALUE;
                for (int node = block * BLOCK; node < (block + 1) * BLOCK; node++) {
                    if (all || at >= turnsAt[node]) {
                        read(node);
                    }
                    earliest = Math.min(earliest, turnsAt[node]);
                }
                blockTurnsAt[block] = earliest;
            }
        }
        readUpTo = end;
    }

    private void invalidate(int node) {
        turnsAt[node] = Long.MIN_VALUE;
        blockTurnsAt[node / BLOCK] = Long.MIN_VALUE;
    }

    private void grow(int limit) {
        int before = rows.length;
        if (limit > before) {
            int size = Math.ceilDiv(Math.max(limit, before * 2), BLOCK) * BLOCK;
            rows = Arrays.copyOf(rows, size);
            gangs = Arrays.copyOf(gangs, size);
            sizes = Arrays.copyOf(sizes, size);
            heldMasks = Arrays.copyOf(heldMasks, size);
            blockTurnsAt = Arrays.copyOf(blockTurnsAt, size / BLOCK);
            protectedUntil = Arrays.copyOf(protectedUntil, size / BLOCK);
            turnsAt = Arrays.copyOf(turnsAt, size);
            Arrays.fill(rows, before, size, NOTHING);
            Arrays.fill(gangs, before, size, NOBODY);
            Arrays.fill(turnsAt, before, size, Long.MIN_VALUE);
            Arrays.fill(blockTurnsAt, before / BLOCK, size / BLOCK, Long.MIN_VALUE);
        }
    }

    private void read(int node) {
        List<Holding> holdings = running.on(node);
        sizes[node] = 0;
        heldMasks[node] = 0;
        changes.add(node);
        turnsAt[node] = Long.MAX_VALUE;
        for (int i = 0; i < holdings.size(); i++) {
            RunningGang gang = holdings.get(i).gang();
            boolean stays = gang.live() && gang.leaving().isEmpty();
            heldMasks[node] |= stays ? holdings.get(i).allocation().gpuMask() : 0;
            if (stays && running.tenants().isPreemptible(gang.job().spec())) {
                int entry = gang.held().size() > 1 ? find(node, gang) : -1;
                int known = entry >= 0 ? entry : enter(node, gang);
                addGpus(node, known, holdings.get(i).allocation().gpuCount());
            }
        }
    }

    /// {@return the entry of a gang on a node, or -1}
    public int find(int node, RunningGang gang) {
        for (int i = 0; i < sizes[node]; i++) {
            if (gangs[node][i] == gang) {
                return i;
            }
        }
        return -1;
    }

    private void addGpus(int node, int entry, int more) {
        int at = entry * WIDTH + PRIORITY_QUEUE_GPUS;
        rows[node][at] += Math.min(more, MOST_GPUS - gpus(rows[node], entry));
    }

    private int enter(int node, RunningGang gang) {
        int size = sizes[node];
        if (gangs[node].length == size) {
            gangs[node] = Arrays.copyOf(gangs[node], Math.max(8, size * 2));
            rows[node] = Arrays.copyOf(rows[node], gangs[node].length * WIDTH);
        }
        PendingJob job = ranks.order().moves() ? gang.asWaiting(now) : gang.job();
        long major = ranks.order().major(job);
        long minor = ranks.order().minor(job);
        int tier = running.tenants().tier(job.spec());
        int at = size;
        while (at > 0 && isBehind(tier, major, minor, job.priority(), node, at - 1)) {
            at--;
        }
        long[] row = rows[node];
        System.arraycopy(row, at * WIDTH, row, (at + 1) * WIDTH, (size - at) * WIDTH);
        System.arraycopy(gangs[node], at, gangs[node], at + 1, size - at);
        sizes[node] = size + 1;
        gangs[node][at] = gang;
        int from = at * WIDTH;
        row[from + TIER] = tier;
        row[from + ORDER_MAJOR] = major;
        row[from + ORDER_MINOR] = minor;
        row[from + PRIORITY_QUEUE_GPUS] =
                (long) job.priority() << 32 | (long) queueNumber(job.spec().queue()) << GPU_BITS;
        row[from + MAY_STOP_AT] = gang.mayStopAt();
        if (gang.mayStopAt() != Long.MAX_VALUE) {
            protectedUntil[node / BLOCK] = Math.max(protectedUntil[node / BLOCK], gang.mayStopAt());
        }
        boolean grows = gang.heldGpuMilli() > 0 && LostWork.grows(gang, now);
        row[from + RATE] = grows ? gang.heldGpuMilli() : 0;
        row[from + SINCE] =
                grows ? now - LostWork.millis(gang, now) : LostWork.gpuMillis(gang, now);
        turnsAt[node] = Math.min(turnsAt[node], LostWork.steadyUntil(gang, now));
        if (ranks.order().moves()) {
            turnsAt[node] = Math.min(turnsAt[node], now + 1);
        }
        return at;
    }

    private boolean isBehind(int tier, long major, long minor, int priority, int node, int other) {
        if (tier != tier(rows[node], other)) {
            return tier < tier(rows[node], other);
        }
        if (!ranks.byOrder()) {
            return priority < priority(rows[node], other);
        }
        long othersMajor = orderMajor(rows[node], other);
        return major > othersMajor || major == othersMajor && minor > orderMinor(rows[node], other);
    }

    /// Leaves a gang out until the next [#refresh]: it is stopped by the cycle at work.
    public void leaveOut(RunningGang gang) {
        for (int i = 0; i < gang.held().size(); i++) {
            int node = gang.held().get(i).nodeId();
            int entry = find(node, gang);
            if (entry >= 0) {
                rows[node][entry * WIDTH + MAY_STOP_AT] = Long.MAX_VALUE;
                heldMasks[node] &= ~gang.held().get(i).gpuMask();
                invalidate(node);
                changes.add(node);
            }
        }
    }

    /// {@return the bounds for workers of so many whole GPUs, up to date with the rows; those for
    /// one GPU hold for any worker}
    public OfferBounds bounds(int gpus, OfferBounds.Reach reach, FreeIndex free) {
        OfferBounds.Key key = new OfferBounds.Key(gpus, reach.maxPriority());
        if (!bounds.containsKey(key)) {
            bounds.values().removeIf(OfferBounds::isIdle);
            key = bounds.size() < MAX_BOUNDS ? key : new OfferBounds.Key(gpus, Long.MAX_VALUE);
        }
        OfferBounds found = bounds.computeIfAbsent(key, made -> new OfferBounds(this, made));
        found.refresh(free);
        return found;
    }

    /// {@return the first node from this one on where a gang may not have run for its minimum time
    /// yet, or -1}
    public int nextProtected(int from) {
        for (int block = from / BLOCK; block < protectedUntil.length; block++) {
            if (protectedUntil[block] > now) {
                return Math.max(from, block * BLOCK);
            }
        }
        return -1;
    }

    /// {@return the nodes whose rows changed}
    ChangeLog changes() {
        return changes;
    }

    /// {@return the time of the last [#refresh], epoch ms}
    long now() {
        return now;
    }

    int heldGpus(int node) {
        return Long.bitCount(heldMasks[node]);
    }

    /// {@return the gang's rank as a victim: lower goes first}
    public long major(long[] row, int entry) {
        return tiered ? tier(row, entry) : majorInTier(row, entry);
    }

    private long majorInTier(long[] row, int entry) {
        // The complement turns the order round without overflow.
        return ranks.byOrder() ? ~orderMajor(row, entry) : priority(row, entry);
    }

    /// {@return the same, between equal majors}
    public long minor(long[] row, int entry) {
        if (tiered) {
            return majorInTier(row, entry);
        }
        return ranks.byOrder() ? ~orderMinor(row, entry) : 0;
    }

    /// {@return whether [#major] is the tier}
    public boolean isTiered() {
        return tiered;
    }

    public static int tier(long[] row, int entry) {
        return (int) row[entry * WIDTH + TIER];
    }

    public int nodeLimit() {
        return rows.length;
    }

    /// {@return how many gangs there might be stopped on a node, some day}
    public int size(int node) {
        return node < sizes.length ? sizes[node] : 0;
    }

    /// {@return the node's entries, in numbers that the methods below read; read only}
    public long[] row(int node) {
        return rows[node];
    }

    public RunningGang gang(int node, int entry) {
        return gangs[node][entry];
    }

    /// {@return the gang's major by the order, as it would wait if it stopped now}
    public static long orderMajor(long[] row, int entry) {
        return row[entry * WIDTH + ORDER_MAJOR];
    }

    public static long orderMinor(long[] row, int entry) {
        return row[entry * WIDTH + ORDER_MINOR];
    }

    public static int priority(long[] row, int entry) {
        return (int) (row[entry * WIDTH + PRIORITY_QUEUE_GPUS] >> 32);
    }

    /// {@return the number of its queue, see [#queues]}
    public static int queue(long[] row, int entry) {
        return (int) row[entry * WIDTH + PRIORITY_QUEUE_GPUS] >>> GPU_BITS;
    }

    /// {@return how many GPUs of the node it holds, or shares}
    public static int gpus(long[] row, int entry) {
        return (int) row[entry * WIDTH + PRIORITY_QUEUE_GPUS] & MOST_GPUS;
    }

    /// {@return from when on it may be stopped, epoch ms; far in the future for never}
    public static long mayStopAt(long[] row, int entry) {
        return row[entry * WIDTH + MAY_STOP_AT];
    }

    /// {@return what is lost with it now, see [LostWork]}
    public static long price(long[] row, int entry, long now) {
        long rate = row[entry * WIDTH + RATE];
        long since = row[entry * WIDTH + SINCE];
        return rate == 0 ? since : LostWork.gpuMillis(rate, now - since);
    }

    private int queueNumber(String queue) {
        return queues.computeIfAbsent(queue, _ -> queues.size());
    }

    /// {@return the names of queues that gangs stand in or stood in, in the order of their numbers}
    public Iterable<String> queues() {
        return queues.keySet();
    }

    public int queueCount() {
        return queues.size();
    }
}
