package io.stoker.scheduler.capacity;

import io.stoker.scheduler.job.CutOffCounts;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Which nodes searches may find: a node is in its class's pools while it is open and nothing
/// leaves it out for a time. Beside [FreeIndex], which changes what is free, the only one that
/// moves nodes between pools.
public final class Listing {

    private final NodeTable nodes;
    private final NodeClasses classes;
    private final CutOffCounts cutOffs = new CutOffCounts();
    private Map<String, BitSet> shutByRole = new TreeMap<>();

    Listing(NodeTable nodes, NodeClasses classes) {
        this.nodes = nodes;
        this.classes = classes;
    }

    void open(int node, NodeClass own) {
        nodes.open[node] = true;
        own.openCount++;
        list(node, own);
    }

    void close(int node, NodeClass own) {
        unlist(node, own);
        if (nodes.open[node]) {
            nodes.open[node] = false;
            own.openCount--;
        }
    }

    /// Puts a node back after a change, unless it takes no work now.
    void list(int node, NodeClass own) {
        if (nodes.listed(node)) {
            List<NodePool> pools = own.pools();
            for (int i = 0; i < pools.size(); i++) {
                pools.get(i).add(node);
            }
        }
    }

    /// Takes a node out before a change.
    void unlist(int node, NodeClass own) {
        if (nodes.listed(node)) {
            List<NodePool> pools = own.pools();
            for (int i = 0; i < pools.size(); i++) {
                pools.get(i).remove(node);
            }
        }
    }

    /// {@return whether the node was not left out before; it is now}
    public boolean hideIfShown(int node) {
        boolean shown = !nodes.hidden[node];
        hide(node, true);
        return shown;
    }

    /// Leaves a node out of all searches until it is shown again; counts nothing as closed.
    public void hide(int node, boolean hidden) {
        if (nodes.knows(node) && nodes.hidden[node] != hidden) {
            NodeClass own = classes.at(nodes.classOf[node]);
            unlist(node, own);
            nodes.hidden[node] = hidden;
            list(node, own);
            nodes.reprint(node);
        }
    }

    /// Leaves a node out of all searches, beside [#hide], until it is shown again.
    public void shut(int node, boolean shut) {
        if (nodes.knows(node) && nodes.shut[node] != shut) {
            NodeClass own = classes.at(nodes.classOf[node]);
            unlist(node, own);
            nodes.shut[node] = shut;
            list(node, own);
            nodes.reprint(node);
        }
    }

    /// {@return the result of a search that does not see these nodes} It costs a word for 64 nodes.
    /// Calls do not nest.
    public <T> T without(BitSet excluded, Supplier<T> search) {
        long[] before = nodes.masked;
        nodes.masked = excluded.toLongArray();
        try {
            return search.get();
        } finally {
            nodes.masked = before;
        }
    }

    /// {@return how often searches among these nodes stopped at a limit}
    public CutOffCounts cutOffs() {
        return cutOffs;
    }

    /// Leaves GPUs of a node out of all searches in place of those that were, as if they were
    /// faulty.
    public void exclude(int node, long gpuMask) {
        NodeClass own = classes.at(nodes.classOf[node]);
        unlist(node, own);
        nodes.faulty[node] = gpuMask & own.allGpus();
        list(node, own);
        nodes.reprint(node);
    }

    /// Leaves nodes out for single roles of the gang that is placed next, in place of those that
    /// were.
    public void shutForRoles(Map<String, BitSet> nodesByRole) {
        shutByRole = nodesByRole;
    }

    /// {@return the nodes that are left out for one role alone; read only}
    public BitSet shutFor(String role) {
        return shutByRole.getOrDefault(role, new BitSet());
    }
}
