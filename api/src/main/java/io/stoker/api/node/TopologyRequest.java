package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;

@Doc("A topology file.")
@RequestBody
public record TopologyRequest(@Doc("in the format of Slurm's topology.conf") String text) {}
