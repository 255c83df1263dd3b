package io.stoker.api.stream;

import io.stoker.api.node.Node;
import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("Nodes that changed.")
public record NodeChanges(List<Node> changed, List<Integer> removed) {}
