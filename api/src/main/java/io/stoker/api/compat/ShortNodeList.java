package io.stoker.api.compat;

import io.stoker.api.schema.Doc;
import java.util.List;

@Doc("A summary of each node.")
public record ShortNodeList(List<ShortNode> nodes, int total) {}
