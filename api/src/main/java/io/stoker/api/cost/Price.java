package io.stoker.api.cost;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.SchemaName;
import io.stoker.api.schema.Timestamp;
import io.stoker.api.schema.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A price or the carbon intensity, with its changes.")
public record Price(
        String apiVersion,
        String kind,
        @Doc("`energy`, `carbon`, or `gpu:` and a GPU type; `gpu:*` is every other type")
                String name,
        @Values({"dollars per GPU-hour", "dollars per kWh", "grams CO2 per kWh"}) String unit,
        @Doc("now, also where `gpu:*` gives it; null when unknown") @Nullable Double value,
        @Doc("the period in force and those to come") List<Period> periods) {

    @SchemaName("PricePeriod")
    public record Period(
            @Timestamp @Nullable String from,
            @Doc("one for each step, repeated after the last; empty when the price is unset")
                    List<Double> values,
            @Doc("null for a constant") @Nullable Double stepSeconds,
            @Doc("a time at which the first step begins") @Timestamp
                    @Nullable String firstStepAt) {}
}
