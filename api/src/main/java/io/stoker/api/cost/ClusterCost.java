package io.stoker.api.cost;

import io.stoker.api.schema.Doc;
import org.jspecify.annotations.Nullable;

@Doc("What the GPUs that are held cost now.")
public record ClusterCost(
        @Doc("null when no price is set, or a held GPU has none") @Nullable Double dollarsPerSecond,
        @Doc("of the held GPUs that have a price") double knownDollarsPerSecond,
        double unpricedGpus,
        @Doc("estimated from the GPU types") double powerWatts) {}
