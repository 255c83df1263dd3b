package io.stoker.api.cost;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.Timestamp;
import org.jspecify.annotations.Nullable;

@Doc(
        "What a job would cost on the most expensive GPU type that it may get. A cost is null without a price.")
public record CostEstimate(
        @Doc("the start whose rates were used") @Timestamp @Nullable String from,
        @Doc("of one gang; for an array, of one task") @Nullable Double dollarsPerHour,
        @Doc("the same on the cheapest type") @Nullable Double minDollarsPerHour,
        @Doc("the expected run time, else the time limit; null with neither")
                @Nullable Double seconds,
        @Doc("for `seconds`, over all tasks") @Nullable Double dollars,
        @Doc("the same on the cheapest type") @Nullable Double minDollars,
        @Doc("if each task runs once to its time limit") @Nullable Double limitDollars,
        @Doc("for `seconds`, estimated from the GPU type") @Nullable Double energyKwh,
        @Nullable Double carbonKg) {}
