package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("The stored topology file, compared with the cluster's nodes.")
public record TopologyFile(
        String apiVersion,
        String kind,
        @Doc("how many nodes it lists; 0 without a file") int nodes,
        @Doc("listed, but not in the cluster") List<String> unknownNodes,
        @Doc("in the cluster, but not listed") List<String> unlistedNodes) {}
