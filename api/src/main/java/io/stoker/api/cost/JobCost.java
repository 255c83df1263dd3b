package io.stoker.api.cost;

import io.stoker.api.schema.Doc;
import org.jspecify.annotations.Nullable;

@Doc("What a job has cost so far, with its running workers and its tasks.")
public record JobCost(
        @Doc("null when some of the time had no price") @Nullable Double dollars,
        @Doc("of what it holds now; null without a price") @Nullable Double dollarsPerHour,
        double gpuHours,
        @Doc("estimated from the GPU types") double energyKwh,
        @Doc("null when some of the time had no carbon intensity") @Nullable Double carbonKg) {}
