package io.stoker.api.explain;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Range;
import io.stoker.api.schema.RequestBody;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Doc("Changes to try together on a copy of the cluster.")
@RequestBody
public record WhatIfRequest(
        @Doc("other policies by the keys of `stoker policy`, such as `order`")
                @Nullable Map<String, String> policy,
        @Doc("more nodes like those that are there") @Range(min = 1, max = 10_000)
                @Nullable Integer addNodes,
        @Doc("a node's name, or `rack:NAME`, `block:NAME` or `row:NAME`") @Nullable String loseNode,
        @Doc("the queue that gets `quotaGpus`") @Nullable String queue,
        @Range(min = 0, max = 1_000_000) @Nullable Integer quotaGpus,
        @Doc("whether jobs keep coming like those of the last day") @Nullable Boolean forecast) {}
