package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import java.util.Map;

@Doc("The nodes that were tried for a job.")
public record EvaluatedNodes(
        int nodes, int fitting, @Doc("nodes by reason") Map<String, Integer> rejected) {}
