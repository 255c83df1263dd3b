package io.stoker.api.pool;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("The newest decision of the node autoscaler, over all pools.")
public record AutoscalerStatus(
        String apiVersion,
        String kind,
        @Nullable String pool,
        @Timestamp @Nullable String time,
        @Values({"up", "down", "none"}) String direction,
        @Doc("nodes of that pool that should be up") int targetNodes,
        String reason,
        @Doc("GPUs held on that pool's nodes, plus those that waiting jobs would take there")
                double predictedDemand,
        @Doc("until that pool may shrink") double cooldownRemainingSeconds,
        @Doc("the newest decision of each pool that has made one") List<PoolDecision> pools) {}
