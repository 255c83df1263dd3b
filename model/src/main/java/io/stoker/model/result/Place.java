package io.stoker.model.result;

import io.stoker.model.feature.Capability;
import io.stoker.model.feature.KubeNodes;
import io.stoker.model.node.NodeSpec;

/// A disk that holds a [Part].
///
/// @param nodeId the node; of a shared folder, one node that has it
/// @param shared the id of a `nodeOutputs` folder; empty for the node's own disk
public record Place(int nodeId, String shared) {

    /// The controllers' `resultStore`.
    public static final Place STORE = new Place(-1, "");

    /// The label of a node with `nodeOutputs`. Nodes with the same value see the same folder.
    public static final String LABEL = "stoker/outputs";

    public static Place of(int nodeId, NodeSpec node) {
        return new Place(nodeId, node.labels().getOrDefault(LABEL, ""));
    }

    /// {@return whether a node's agent is that of release 0.5.0, which knows no runs or manifests}
    public static boolean hasOldAgent(NodeSpec node) {
        return node.labels().containsKey(Capability.RUNTIME) && !KubeNodes.is(node);
    }

    public boolean isStore() {
        return nodeId < 0;
    }

    /// {@return whether it comes and goes with one node}
    public boolean isNodeDisk() {
        return nodeId >= 0 && shared.isEmpty();
    }

    public boolean isSameDisk(Place other) {
        return shared.equals(other.shared) && (!shared.isEmpty() || nodeId == other.nodeId);
    }
}
