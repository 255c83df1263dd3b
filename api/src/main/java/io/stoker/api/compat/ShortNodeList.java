package io.stoker.api.compat;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("All nodes in short.")
public record ShortNodeList(List<ShortNode> nodes, int total) {}
