package io.stoker.client;

import io.stoker.api.node.Topology;
import io.stoker.api.node.TopologyFile;
import io.stoker.api.node.TopologyRequest;

/// Racks and blocks, and the file that sets them.
public final class ClusterTopology {
    private final Endpoint topology;

    ClusterTopology(Endpoint topology) {
        this.topology = topology;
    }

    public Reply<Topology> get() {
        return topology.get(Topology.class);
    }

    public Reply<TopologyFile> file() {
        return topology.at("file").get(TopologyFile.class);
    }

    /// @param text in the format of Slurm's `topology.conf`
    public Reply<TopologyFile> set(String text) {
        return topology.at("file").send("PUT", new TopologyRequest(text), TopologyFile.class);
    }

    public Reply<TopologyFile> unset() {
        return topology.at("file").delete(TopologyFile.class);
    }
}
