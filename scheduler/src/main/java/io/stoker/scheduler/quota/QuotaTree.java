package io.stoker.scheduler.quota;

import io.stoker.scheduler.running.QuotaLayout;
import io.stoker.scheduler.running.QuotaLayout.Node;
import io.stoker.scheduler.running.Tenants;
import java.util.Arrays;
import java.util.List;

/// What each queue may take: its quota, and what its cousins leave idle of theirs.
///
/// Source: Kueue's hierarchical cohorts (nominalQuota, borrowingLimit, lendingLimit; KEP-79), with
/// one difference: what a queue may count on is its own even while cousins hold it, so a start
/// within a quota is never refused here; there may be no free GPUs for it, and getting them back is
/// [ReclaimRule]'s business.
///
/// Each queue is a node of the tree of paths; its own jobs and quota are a leaf below that node, so
/// queues below it may borrow from it. For a node with total quota `Q` (its own and what its
/// children lend) that lends at most `L` and borrows at most `B`, and which uses `U`:
///
/// ```
/// kept = max(0, Q - L)                              Q(parent) = sum of (Q - kept)
///                                                   U(parent) = sum of max(0, U - kept)
/// may take = max(Q - U, max(0, kept - U)
///            + min(Q - kept - max(0, U - kept) + B, may take of the parent))
/// ```
///
/// Worked example: `a` has a quota of 4 and lends 3 of it, `b` one of 4 and borrows at most 2; `b`
/// uses 4. It may take 2 more: 3 are lent, 2 is its limit. Once it uses 6, it may take 0, `a` still
/// 4, and `c` without a quota and with a borrowing limit of 5 may take 1.
///
/// A queue **takes part** when it, or a queue above it, has a quota or a borrowing limit. Others
/// take what is free and count as borrowing all they hold.
///
/// Made for one cycle; a change costs O(depth). Mutable, one writer.
public final class QuotaTree {

    static final long ANY = QuotaLayout.ANY;

    private final QuotaLayout layout;

    /// By [Node#index].
    private long[] used;

    /// A tree in which nothing is used.
    public QuotaTree(QuotaLayout layout) {
        this(layout, new long[layout.size()]);
    }

    private QuotaTree(QuotaLayout layout, long[] used) {
        this.layout = layout;
        this.used = used;
    }

    /// A tree of these queues, with what they hold.
    public static QuotaTree of(Tenants tenants) {
        return new QuotaTree(tenants.quotaLayout(), tenants.quotaLayout().used());
    }

    public QuotaTree copy() {
        return new QuotaTree(layout, used.clone());
    }

    /// {@return what the queues of a node that take part hold}
    public long used(Node node) {
        return used[node.index()];
    }

    /// {@return whether a branch stays within its quota when a leaf in it takes more} Quota that is
    /// not lent counts neither for nor against the branches above.
    boolean staysWithin(Node branch, Node leaf, long gpuMilli) {
        long more = gpuMilli;
        for (Node node = leaf; node != branch; node = node.parent()) {
            long beyondKept = used[node.index()] - node.kept();
            more = Math.max(0, beyondKept + more) - Math.max(0, beyondKept);
        }
        return more == 0 || used(branch) + more <= branch.quota();
    }

    /// A queue's jobs took (or, below zero, gave back) GPUs. Counts nothing for a queue that takes
    /// no part.
    public void take(String queue, long gpuMilli) {
        Node leaf = leaf(queue);
        QuotaLayout.take(used, leaf, gpuMilli);
    }

    /// {@return whether quotas say anything about this queue}
    boolean takesPart(String queue) {
        return leaf(queue).takesPart();
    }

    /// {@return what is left of the quota of a queue, or of the nearest queue above it that has
    /// one; below 0 while it borrows}
    long unused(String queue) {
        for (Node node = node(queue); node.line().size() > 1; node = node.parent()) {
            if (node.quota() > 0) {
                return node.quota() - used(node);
            }
        }
        return ANY;
    }

    /// {@return how much its jobs may take now, in thousandths of GPUs; 0 or less for nothing}
    public long mayTake(String queue) {
        return mayTake(queue, 0);
    }

    /// @param unassigned GPUs beyond all quotas that may be borrowed too
    public long mayTake(String queue, long unassigned) {
        Node leaf = leaf(queue);
        if (!leaf.takesPart()) {
            return ANY;
        }
        List<Node> line = leaf.line();
        long above = line.getFirst().quota() + unassigned - used(line.getFirst());
        for (int i = 1; i < line.size(); i++) {
            Node node = line.get(i);
            long inUse = used[node.index()];
            long quota = node.quota();
            long kept = node.kept();
            long taken = Math.max(0, inUse - kept);
            long fromAbove = Math.min(quota - kept - taken + node.borrow(), above);
            above = Math.max(quota - inUse, Math.max(0, kept - inUse) + fromAbove);
        }
        return above;
    }

    /// {@return the queue and all below it}
    public Node node(String path) {
        return leaf(path).parent();
    }

    /// {@return the queue's own jobs alone}
    Node leaf(String path) {
        Node leaf = layout.leaf(path);
        if (leaf.index() >= used.length) {
            used = Arrays.copyOf(used, layout.size());
        }
        return leaf;
    }
}
