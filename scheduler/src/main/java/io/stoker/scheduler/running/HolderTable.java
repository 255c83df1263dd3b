package io.stoker.scheduler.running;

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

    private static final int WIDTH = 6;
    private static final int ORDER_MAJOR = 0;
    private static final int ORDER_MINOR = 1;
    private static final int PRIORITY_QUEUE_GPUS = 2;
    private static final int MAY_STOP_AT = 3;
    private static final int RATE = 4;
    private static final int SINCE = 5;
    private static final int GPU_BITS = 8;
    private static final int MOST_GPUS = (1 << GPU_BITS) - 1;
    private static final long[] NOTHING = {};
    private static final RunningGang[] NOBODY = {};

    private final RunningJobs running;
    private final Map<String, Integer> queues = new LinkedHashMap<>();
    private Ranks ranks = new Ranks(new Orders.Fifo(), true);
    private long[][] rows = new long[0][];
    private RunningGang[][] gangs = new RunningGang[0][];
    private int[] sizes = new int[0];
    private long[] readAt = new long[0];
    private long[] turnsAt = new long[0];
    private long readUpTo;
    private long now;

    HolderTable(RunningJobs running) {
        this.running = running;
    }

    /// Brings the rows up to date.
    public void refresh(Ranks wanted, long at) {
        now = at;
        ChangeLog log = running.moved();
        boolean all = !wanted.equals(ranks) || !log.holds(readUpTo);
        ranks = wanted;
        grow(running.nodeLimit());
        long end = log.written();
        for (long change = all ? end : readUpTo; change < end; change++) {
            readAt[log.at(change)] = Long.MAX_VALUE;
        }
        for (int node = 0; node < rows.length; node++) {
            if (all || at >= turnsAt[node] || at < readAt[node]) {
                read(node);
            }
        }
        readUpTo = end;
    }

    private void grow(int limit) {
        int before = rows.length;
        if (limit > before) {
            int size = Math.max(limit, before * 2);
            rows = Arrays.copyOf(rows, size);
            gangs = Arrays.copyOf(gangs, size);
            sizes = Arrays.copyOf(sizes, size);
            readAt = Arrays.copyOf(readAt, size);
            turnsAt = Arrays.copyOf(turnsAt, size);
            Arrays.fill(rows, before, size, NOTHING);
            Arrays.fill(gangs, before, size, NOBODY);
            Arrays.fill(readAt, before, size, Long.MAX_VALUE);
        }
    }

    private void read(int node) {
        List<Holding> holdings = running.on(node);
        sizes[node] = 0;
        readAt[node] = now;
        turnsAt[node] = Long.MAX_VALUE;
        for (int i = 0; i < holdings.size(); i++) {
            RunningGang gang = holdings.get(i).gang();
            boolean mayEverYield =
                    gang.live()
                            && gang.leaving().isEmpty()
                            && gang.job().spec().preemption().preemptible();
            if (mayEverYield) {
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
        int at = size;
        while (at > 0 && isBehind(major, minor, job.priority(), node, at - 1)) {
            at--;
        }
        long[] row = rows[node];
        System.arraycopy(row, at * WIDTH, row, (at + 1) * WIDTH, (size - at) * WIDTH);
        System.arraycopy(gangs[node], at, gangs[node], at + 1, size - at);
        sizes[node] = size + 1;
        gangs[node][at] = gang;
        int from = at * WIDTH;
        row[from + ORDER_MAJOR] = major;
        row[from + ORDER_MINOR] = minor;
        row[from + PRIORITY_QUEUE_GPUS] =
                (long) job.priority() << 32 | (long) queueNumber(job.spec().queue()) << GPU_BITS;
        row[from + MAY_STOP_AT] = gang.mayStopAt();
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

    private boolean isBehind(long major, long minor, int priority, int node, int other) {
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
                readAt[node] = Long.MAX_VALUE;
            }
        }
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
