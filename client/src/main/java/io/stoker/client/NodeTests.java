package io.stoker.client;

import io.stoker.api.node.NodeTestReport;
import io.stoker.api.node.NodeTestRequest;
import io.stoker.api.node.StartedNodeTests;

/// The tests that get an idle node to themselves.
public final class NodeTests {
    private final Endpoint collection;

    NodeTests(Endpoint collection) {
        this.collection = collection;
    }

    /// {@return the newest test of each node}
    public Items<NodeTestReport> list() {
        return collection.list(NodeTestReport.class, Integer.MAX_VALUE);
    }

    /// Drains the nodes for a test, and returns at once.
    public Reply<StartedNodeTests> start(NodeTestRequest request) {
        return collection.send("POST", request, StartedNodeTests.class);
    }
}
