package io.stoker.api.node;

import io.stoker.api.schema.Doc;
import org.jspecify.annotations.Nullable;

@Doc("All faults that were open during a period, in numbers.")
public record FaultSummary(
        String apiVersion,
        String kind,
        int total,
        @Doc("those that are still open") int open,
        @Doc("how many nodes had one") int nodes,
        @Doc("how long the closed ones were open; null without any")
                @Nullable Double medianOpenSeconds,
        @Nullable Double p95OpenSeconds) {}
