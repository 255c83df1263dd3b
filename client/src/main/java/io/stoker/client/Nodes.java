package io.stoker.client;

import io.stoker.api.ReasonRequest;
import io.stoker.api.node.DecommissionRequest;
import io.stoker.api.node.Node;
import org.jspecify.annotations.Nullable;

/// Nodes, each named by its name or number.
public final class Nodes extends Resources<Node> {
    Nodes(Endpoint collection) {
        super(collection, Node.class);
    }

    public Reply<Node> drain(String name, @Nullable String reason) {
        return action(name, "drain", new ReasonRequest(reason));
    }

    public Reply<Node> undrain(String name) {
        return action(name, "undrain");
    }

    /// Declares a silent node dead. A job that still runs there would run twice.
    public Reply<Node> markLost(String name) {
        return action(name, "mark-lost");
    }

    /// Drains a node and has the cluster remove it once it is empty. Returns at once.
    ///
    /// @param requeue whether its jobs are requeued instead of awaited
    public Reply<Node> decommission(String name, boolean requeue, @Nullable String reason) {
        return action(name, "decommission", new DecommissionRequest(requeue, reason));
    }

    /// Undrains a decommissioned node, or lets it register again if it was removed.
    public void cancelDecommission(String name) {
        collection().at(name).at("decommission").delete();
    }
}
