package io.stoker.simulator.report;

/// How many nodes and GPUs there were over time, and how much of that time was lost with nodes.
final class NodeTime {

    private int nodes;
    private int down;
    private double allMillis;
    private double downMillis;
    private long capacityMilli;
    private double capacityArea;
    private boolean pools;

    /// So much time passed since anything changed.
    void settle(long passedMillis) {
        allMillis += (double) nodes * passedMillis;
        downMillis += (double) down * passedMillis;
        capacityArea += (double) capacityMilli * passedMillis;
    }

    void joined(NodeMirror node) {
        nodes++;
        capacityMilli += 1_000L * node.freeMilli.length;
    }

    void left(NodeMirror node) {
        nodes--;
        down -= node.up ? 0 : 1;
        capacityMilli -= 1_000L * node.freeMilli.length;
    }

    void hasPools() {
        pools = true;
    }

    long capacityMilli() {
        return capacityMilli;
    }

    /// {@return see [Areas#pooled]}
    double pooledArea() {
        return pools ? capacityArea : 0;
    }

    /// A node came back or was lost.
    void changed(boolean up) {
        down += up ? -1 : 1;
    }

    /// {@return nodes that are not lost}
    int up() {
        return nodes - down;
    }

    /// {@return time in which nodes were lost, of the time of all nodes}
    double downRatio() {
        return allMillis == 0 ? 0 : downMillis / allMillis;
    }
}
