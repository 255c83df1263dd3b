package io.stoker.scheduler.quota;

import io.stoker.scheduler.running.QuotaLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Who is next under hierarchical dominant resource fairness with weights: at each level of the
/// queue tree the child with the least dominant share per weight, by path where shares are equal.
///
/// Source: Ghodsi et al., "Dominant Resource Fairness", NSDI 2011, algorithm 1 (weights: 4.3). The
/// paper's example: of 9 CPUs and 18 GiB, tasks of A take <1, 4> and tasks of B <3, 1>. A's
/// dominant resource is memory (2/9 a task), B's is CPU (1/3). The order A B A B A (the paper
/// begins with B: B A A B A) ends with 3 tasks of A and 2 of B: both hold a dominant share of 2/3.
///
/// Shares are compared as exact fractions. A change costs O(depth x log children); parents of a
/// path exist implicitly with weight 1. The paths are those of a [QuotaLayout], and what a queue
/// held at first is read only once its share is compared. Mutable, one writer.
public final class FairTree {

    /// The largest weight of a queue; the smallest is 1.
    static final int MAX_WEIGHT = 1_000_000;

    private static final Comparator<Branch> LEAST_FIRST =
            (one, other) -> one == other ? 0 : one.against(other);

    private final long[] capacity;
    private final Branch root;
    private final QuotaLayout layout;
    private final ToIntFunction<String> weights;
    private final Function<String, long[]> usage;

    // By the index of a node.
    private @Nullable Branch[] branches = {};
    private long[] @Nullable [] heldAtFirst = {};

    /// @param capacity what the cluster has of each resource, in any unit, each at most 2^42
    public FairTree(long... capacity) {
        this(new QuotaLayout(List.of()), _ -> 1, _ -> new long[capacity.length], capacity);
    }

    /// @param usage what a queue's own jobs hold at first, as a new array
    public FairTree(
            QuotaLayout layout,
            ToIntFunction<String> weights,
            Function<String, long[]> usage,
            long... capacity) {
        for (long amount : capacity) {
            if (amount < 0 || amount > 1L << 42) {
                throw new IllegalArgumentException(
                        "capacity: expected 0 to 2^42 of each resource, found " + amount);
            }
        }
        this.capacity = capacity.clone();
        this.layout = layout;
        this.weights = weights;
        this.usage = usage;
        this.root = new Branch(layout.root(), List.of());
    }

    /// Sets the weight of a queue, which then exists.
    public void weigh(String path, int weight) {
        if (weight < 1 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException(
                    "queue.weight: expected 1 to " + MAX_WEIGHT + ", found " + weight);
        }
        Branch branch = branch(path);
        branch.read();
        change(branch, () -> branch.weight = weight);
    }

    /// Jobs joined (or, below zero, left) those that wait in a queue.
    public void queued(String path, int jobs) {
        List<Branch> line = branch(path).line;
        root.waiting += jobs;
        for (int i = 1; i < line.size(); i++) {
            Branch parent = line.get(i - 1);
            Branch branch = line.get(i);
            if (branch.waiting == 0) {
                parent.eager.add(branch);
            }
            branch.waiting += jobs;
            parent.eagerJobs += jobs;
            if (branch.waiting == 0) {
                parent.eager.remove(branch);
            }
        }
    }

    /// A queue took (or, below zero, gave back) resources, in the order of the capacity.
    public void hold(String path, long... amounts) {
        Branch branch = branch(path);
        change(branch, () -> branch.line.forEach(each -> each.add(amounts)));
    }

    /// {@return the path of the queue whose job is next; empty when nobody waits}. A queue that has
    /// both jobs and children serves its own jobs first.
    public Optional<String> next() {
        Branch at = root;
        if (at.waiting == 0) {
            return Optional.empty();
        }
        while (!at.eager.isEmpty() && at.eagerJobs == at.waiting) {
            at = at.eager.first();
        }
        return Optional.of(at.node.path());
    }

    private Branch branch(String path) {
        QuotaLayout.Node node = layout.leaf(path).parent();
        if (branches.length < layout.size()) {
            branches = Arrays.copyOf(branches, layout.size());
            heldAtFirst = Arrays.copyOf(heldAtFirst, layout.size());
        }
        return branch(node);
    }

    private Branch branch(QuotaLayout.Node node) {
        Branch branch = node == root.node ? root : branches[node.index()];
        if (branch == null) {
            branch = new Branch(node, branch(node.parent()).line);
            branches[node.index()] = branch;
        }
        return branch;
    }

    private long[] heldAtFirst(QuotaLayout.Node node) {
        List<QuotaLayout.Node> children = node.children();
        long[] sum = heldAtFirst[node.index()];
        if (sum == null) {
            sum = usage.apply(node.path());
            // The first child is the queue's own leaf.
            for (int child = 1; child < children.size(); child++) {
                long[] below = heldAtFirst(children.get(child));
                for (int i = 0; i < sum.length; i++) {
                    sum[i] += below[i];
                }
            }
            heldAtFirst[node.index()] = sum;
        }
        return sum;
    }

    /// Takes the path of a branch out of its parents' orders, changes it and puts it back.
    private static void change(Branch branch, Runnable how) {
        List<Branch> line = branch.line;
        for (int i = 1; i < line.size(); i++) {
            Branch parent = line.get(i - 1);
            if (parent.eager.remove(line.get(i))) {
                parent.eagerJobs -= line.get(i).waiting;
            }
        }
        how.run();
        for (int i = 1; i < line.size(); i++) {
            if (line.get(i).waiting > 0) {
                line.get(i - 1).eager.add(line.get(i));
                line.get(i - 1).eagerJobs += line.get(i).waiting;
            }
        }
    }

    private final class Branch {
        final QuotaLayout.Node node;

        /// From the root to this branch.
        final List<Branch> line;

        final TreeSet<Branch> eager = new TreeSet<>(LEAST_FIRST);
        final long[] held = new long[capacity.length];
        boolean read;
        int weight;
        long waiting;
        long eagerJobs;
        long dominantHeld;
        long dominantCapacity = 1;

        Branch(QuotaLayout.Node node, List<Branch> above) {
            this.node = node;
            this.line = new ArrayList<>(above.size() + 1);
            line.addAll(above);
            line.add(this);
        }

        void add(long... amounts) {
            dominantHeld = 0;
            dominantCapacity = 1;
            for (int i = 0; i < held.length; i++) {
                held[i] += amounts[i];
                if (capacity[i] > 0
                        && products(held[i], dominantCapacity, dominantHeld, capacity[i]) > 0) {
                    dominantHeld = held[i];
                    dominantCapacity = capacity[i];
                }
            }
        }

        private void read() {
            if (!read) {
                read = true;
                weight = weights.applyAsInt(node.path());
                add(heldAtFirst(node));
            }
        }

        int against(Branch other) {
            read();
            other.read();
            int shares =
                    products(
                            dominantHeld,
                            other.dominantCapacity * other.weight,
                            other.dominantHeld,
                            dominantCapacity * weight);
            return shares != 0 ? shares : node.path().compareTo(other.node.path());
        }
    }

    /// Compares a x b with c x d, none of them negative, in 128 bits.
    private static int products(long a, long b, long c, long d) {
        int high = Long.compare(Math.multiplyHigh(a, b), Math.multiplyHigh(c, d));
        return high != 0 ? high : Long.compareUnsigned(a * b, c * d);
    }
}
