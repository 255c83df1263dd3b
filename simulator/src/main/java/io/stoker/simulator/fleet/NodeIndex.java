package io.stoker.simulator.fleet;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Finds a node's place in the fleet by its id or name.
final class NodeIndex {

    private final List<SimulatedNode> nodes;
    private final TreeMap<String, Integer> places = new TreeMap<>();
    private int[] indexOfNode = new int[0];

    NodeIndex(List<SimulatedNode> nodes) {
        this.nodes = nodes;
    }

    /// {@return a node's place in the fleet, below 0 when it is not in it}
    int placeOf(int nodeId) {
        return nodeId >= 0 && nodeId < indexOfNode.length ? indexOfNode[nodeId] : -1;
    }

    void remember(int nodeId, int index) {
        if (nodeId >= indexOfNode.length) {
            int before = indexOfNode.length;
            indexOfNode = Arrays.copyOf(indexOfNode, Math.max(nodeId + 1, before * 2));
            Arrays.fill(indexOfNode, before, indexOfNode.length, -1);
        }
        indexOfNode[nodeId] = index;
    }

    /// Made on first use: most runs never look a node up by its name.
    Map<String, Integer> places() {
        if (places.isEmpty()) {
            for (int index = 0; index < nodes.size(); index++) {
                places.put(nodes.get(index).spec.name(), index);
            }
        }
        return places;
    }

    int placeNamed(String name) {
        return Optional.ofNullable(places().get(name))
                .orElseThrow(() -> new IllegalArgumentException("pools: there is no node " + name));
    }

    void forget(int nodeId) {
        indexOfNode[nodeId] = -1;
    }
}
