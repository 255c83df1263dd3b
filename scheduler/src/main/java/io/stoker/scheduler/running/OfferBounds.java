package io.stoker.scheduler.running;

import io.stoker.scheduler.capacity.FreeIndex;
import io.stoker.scheduler.job.ChangeLog;
import java.util.PriorityQueue;
import java.util.function.IntConsumer;

/// For each node, a lower bound on the rank and price of victims that make room for one worker of a
/// given number of GPUs. A tournament tree over the bounds lets a search visit the cheapest nodes
/// first and skip the rest.
///
/// A bound depends on the node's row in [HolderTable] and not on what is free, so transactions
/// leave it alone. Prices only grow while a row stands: an old bound stays valid, and is raised
/// when a search reaches it. Mutable, one writer.
public final class OfferBounds {

    /// The bound of a node where stopping everybody is not enough.
    private static final long NO_OFFER = Long.MAX_VALUE;

    /// What a waiting job may stop at most.
    ///
    /// @param maxPriority no gang of a higher priority
    /// @param maxMajor no gang of a higher rank
    /// @param minOrderMajor no gang that the order puts before this major
    public record Reach(long maxPriority, long maxMajor, long minOrderMajor) {}

    /// @param gpus whole GPUs of a worker; the bounds for one hold for any worker
    /// @param maxPriority gangs of a higher priority do not count as victims
    record Key(int gpus, long maxPriority) {}

    private final HolderTable holders;
    private final Key key;
    private int leaves;
    private int maxGpus;
    private long roster = -1;
    private long readUpTo;

    // By node.
    private int[] capacity = {};
    private long[] major = {};
    private long[] minor = {};
    private long[] price = {};
    private long[] pricedAt = {};

    /// By subtree, the root being 1: its node with the lowest bound.
    private int[] cheapest = {};

    /// By subtree: the highest order major from which on the gangs of one node hold enough GPUs.
    private long[] latest = {};

    OfferBounds(HolderTable holders, Key key) {
        this.holders = holders;
        this.key = key;
    }

    /// {@return whether it was not refreshed for so long that building another in its place costs
    /// little for each change}
    boolean isIdle() {
        return holders.changes().written() - readUpTo > 16L * leaves;
    }

    /// Reads the rows that changed.
    void refresh(FreeIndex free) {
        ChangeLog log = holders.changes();
        if (roster != free.roster()
                || leaves < free.nodeLimit()
                || !log.holds(readUpTo)
                || log.written() - readUpTo > leaves / 2) {
            rebuild(free);
        } else {
            for (long at = readUpTo; at < log.written(); at++) {
                update(log.at(at));
            }
        }
        readUpTo = log.written();
    }

    private void rebuild(FreeIndex free) {
        if (leaves < free.nodeLimit()) {
            leaves = Integer.highestOneBit(2 * free.nodeLimit() - 1);
            capacity = new int[leaves];
            major = new long[leaves];
            minor = new long[leaves];
            price = new long[leaves];
            pricedAt = new long[leaves];
            cheapest = new int[2 * leaves];
            latest = new long[2 * leaves];
        }
        roster = free.roster();
        maxGpus = 0;
        for (int node = 0; node < leaves; node++) {
            capacity[node] = Long.bitCount(free.gpusOf(node));
            maxGpus = Math.max(maxGpus, capacity[node]);
            cheapest[leaves + node] = node;
            read(node);
        }
        for (int tree = leaves - 1; tree > 0; tree--) {
            join(tree);
        }
    }

    private void update(int node) {
        if (node < leaves) {
            read(node);
            for (int tree = (leaves + node) / 2; tree > 0; tree /= 2) {
                int cheapestBefore = cheapest[tree];
                long latestBefore = latest[tree];
                join(tree);
                if (cheapestBefore != node
                        && cheapest[tree] == cheapestBefore
                        && latest[tree] == latestBefore) {
                    return;
                }
            }
        }
    }

    private void join(int tree) {
        int left = cheapest[2 * tree];
        int right = cheapest[2 * tree + 1];
        cheapest[tree] = compare(left, right) < 0 ? left : right;
        latest[tree] = Math.max(latest[2 * tree], latest[2 * tree + 1]);
    }

    /// The victims hold at least the GPUs that would be missing if all that no live gang holds were
    /// free. They cost at least that many of the cheapest GPU, and at least the sum less what could
    /// be spared.
    private void read(int node) {
        pricedAt[node] = holders.now();
        major[node] = NO_OFFER;
        minor[node] = NO_OFFER;
        price[node] = NO_OFFER;
        latest[leaves + node] = Long.MIN_VALUE;
        int size = holders.size(node);
        if (size == 0) {
            return;
        }
        long[] row = holders.row(node);
        int needed = Math.max(1, key.gpus() - capacity[node] + holders.heldGpus(node));
        long freed = 0;
        long sum = 0;
        long lowest = Long.MAX_VALUE;
        long highest = 0;
        for (int entry = 0; entry < size; entry++) {
            int weight = weight(row, entry);
            if (weight == 0) {
                continue;
            }
            long rank = holders.major(row, entry);
            if (freed >= needed
                    && (rank != major[node] || holders.minor(row, entry) != minor[node])) {
                break;
            }
            long own = HolderTable.price(row, entry, holders.now());
            freed += weight;
            sum += own;
            lowest = Math.min(lowest, own / weight);
            highest = Math.max(highest, Math.ceilDiv(own, weight));
            if (freed >= needed) {
                major[node] = rank;
                minor[node] = holders.minor(row, entry);
                price[node] = Math.max(needed * lowest, sum - (freed - needed) * highest);
            }
        }
        if (freed >= needed) {
            latest[leaves + node] = latest(row, size, needed);
        }
    }

    private long latest(long[] row, int size, int needed) {
        long found = Long.MIN_VALUE;
        for (int entry = 0; entry < size; entry++) {
            long from = HolderTable.orderMajor(row, entry);
            int freed = 0;
            for (int other = 0; from > found && other < size && freed < needed; other++) {
                freed += HolderTable.orderMajor(row, other) >= from ? weight(row, other) : 0;
            }
            found = freed >= needed ? from : found;
        }
        return found;
    }

    /// A gang without GPUs counts as one: its CPU or memory may be all that is missing.
    private int weight(long[] row, int entry) {
        return HolderTable.mayStopAt(row, entry) == Long.MAX_VALUE
                        || HolderTable.priority(row, entry) > key.maxPriority()
                ? 0
                : Math.max(1, HolderTable.gpus(row, entry));
    }

    /// Raises the bound of a node to what its gangs cost now.
    ///
    /// @return whether it was older
    public boolean reprice(int node) {
        boolean old = pricedAt[node] != holders.now();
        if (old) {
            update(node);
        }
        return old;
    }

    /// {@return the GPUs of the largest node}
    public int maxGpus() {
        return maxGpus;
    }

    public long major(int node) {
        return major[node];
    }

    public long minor(int node) {
        return minor[node];
    }

    public long price(int node) {
        return price[node];
    }

    /// {@return how the bounds of two nodes compare, the lower node first among equals}
    public int compare(int one, int other) {
        return compare(one, major[other], minor[other], price[other], other);
    }

    /// {@return how the bound of a node compares to an offer}
    public int compare(int node, long otherMajor, long otherMinor, long otherPrice, int other) {
        if (major[node] != otherMajor) {
            return Long.compare(major[node], otherMajor);
        }
        if (minor[node] != otherMinor) {
            return Long.compare(minor[node], otherMinor);
        }
        return price[node] != otherPrice ? Long.compare(price[node], otherPrice) : node - other;
    }

    /// {@return whether a node may have an offer for such a job}
    public boolean mayOffer(int node, Reach reach) {
        return mayOfferBelow(leaves + node, reach);
    }

    /// Visits the nodes that [#mayOffer], in the order of their numbers.
    public void forEachNode(Reach reach, IntConsumer action) {
        forEachBelow(1, reach, action);
    }

    private void forEachBelow(int tree, Reach reach, IntConsumer action) {
        if (!mayOfferBelow(tree, reach)) {
            return;
        }
        if (tree >= leaves) {
            action.accept(tree - leaves);
        } else {
            forEachBelow(2 * tree, reach, action);
            forEachBelow(2 * tree + 1, reach, action);
        }
    }

    private boolean mayOfferBelow(int tree, Reach reach) {
        int node = cheapest[tree];
        return latest[tree] >= reach.minOrderMajor()
                && major[node] <= reach.maxMajor()
                && price[node] != NO_OFFER;
    }

    /// The nodes that [#mayOffer], in the order of their current bounds. Valid until the next
    /// refresh.
    public final class Cursor {

        private final Reach reach;
        private final PriorityQueue<Integer> subtrees =
                new PriorityQueue<>((one, other) -> compare(cheapest[one], cheapest[other]));

        public Cursor(Reach reach) {
            this.reach = reach;
            push(1);
        }

        /// {@return the next node, or -1}
        public int next() {
            while (!subtrees.isEmpty()) {
                int tree = subtrees.remove();
                int node = cheapest[tree];
                while (tree < leaves && mayOfferBelow(tree, reach)) {
                    tree = cheapest[2 * tree] == node ? 2 * tree : 2 * tree + 1;
                    push(tree ^ 1);
                }
                if (mayOfferBelow(tree, reach)) {
                    // This changes only the leaf's ancestors, and none of them is in the heap.
                    if (!reprice(node)) {
                        return node;
                    }
                    push(tree);
                }
            }
            return -1;
        }

        private void push(int tree) {
            if (mayOfferBelow(tree, reach)) {
                subtrees.add(tree);
            }
        }
    }
}
