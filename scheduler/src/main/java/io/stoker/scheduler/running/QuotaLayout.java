package io.stoker.scheduler.running;

import io.stoker.model.QueueSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The tree of queues with their quotas added up: the part of a quota tree that changes only when a
/// queue does, so all cycles and commits share it. Amounts are thousandths of GPUs. One writer.
public final class QuotaLayout {
    /// No limit.
    public static final long ANY = Long.MAX_VALUE >> 2;

    /// A queue with those below it, or the leaf of its own jobs.
    public static final class Node {
        private final int index;
        private final List<Node> line;
        private boolean takesPart;
        private long quota;
        private long borrow = ANY;
        private long lend = ANY;

        private Node(int index, List<Node> above) {
            this.index = index;
            this.takesPart = !above.isEmpty() && above.getLast().takesPart;
            List<Node> all = new ArrayList<>(above);
            all.add(this);
            this.line = List.copyOf(all);
        }

        public int index() {
            return index;
        }

        /// {@return the nodes from the root to this one}
        public List<Node> line() {
            return line;
        }

        public Node parent() {
            return line.get(line.size() - 2);
        }

        /// {@return whether it or a node above it has a quota or a borrowing limit}
        public boolean takesPart() {
            return takesPart;
        }

        public long quota() {
            return quota;
        }

        public long borrow() {
            return borrow;
        }

        public long kept() {
            return Math.max(0, quota - lend);
        }

        public long lent() {
            return quota - kept();
        }
    }

    /// Parents come before their children.
    private final List<Node> nodes = new ArrayList<>();

    private final Node root = add(List.of());
    private final Map<String, Node> leaves = new LinkedHashMap<>();

    public QuotaLayout(Collection<QueueSpec> queues) {
        queues.forEach(this::define);
        List<Node> below = nodes.subList(1, nodes.size());
        below.forEach(node -> node.takesPart |= node.parent().takesPart);
        below.reversed().forEach(node -> node.parent().quota += node.lent());
    }

    private void define(QueueSpec queue) {
        Node leaf = leaf(queue.name());
        Node node = leaf.parent();
        leaf.quota = queue.quotaGpuMilli();
        node.borrow = queue.borrowGpuMilli() < 0 ? ANY : queue.borrowGpuMilli();
        node.lend = queue.lendGpuMilli() < 0 ? ANY : queue.lendGpuMilli();
        node.takesPart = queue.hasQuota();
    }

    public int size() {
        return nodes.size();
    }

    /// {@return the leaf of a queue's own jobs} An unknown queue is added without a quota.
    public Node leaf(String path) {
        Node leaf = leaves.get(path);
        if (leaf == null) {
            int cut = path.lastIndexOf('/');
            Node parent = cut < 0 ? root : leaf(path.substring(0, cut)).parent();
            leaf = add(add(parent.line).line);
            leaves.put(path, leaf);
        }
        return leaf;
    }

    private Node add(List<Node> above) {
        nodes.add(new Node(nodes.size(), above));
        return nodes.getLast();
    }
}
