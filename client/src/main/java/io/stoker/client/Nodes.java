package io.stoker.client;

import io.stoker.api.ReasonRequest;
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
}
