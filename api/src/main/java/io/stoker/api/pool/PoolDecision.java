package io.stoker.api.pool;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import org.jspecify.annotations.Nullable;

@Doc("One change of a pool's size.")
public record PoolDecision(
        String pool,
        @Timestamp @Nullable String time,
        @Values({"up", "down"}) String direction,
        int previousNodes,
        int targetNodes,
        String reason,
        @Doc("GPUs held on the pool's nodes, plus those that waiting jobs would take there")
                double predictedDemand) {}
