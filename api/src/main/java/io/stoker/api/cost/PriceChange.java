package io.stoker.api.cost;

import io.stoker.api.schema.Doc;
import io.stoker.api.schema.RequestBody;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc(
        "A price or carbon intensity to set: exactly one of `value`, `hourly` and `series`, from 0 to 10,000.")
@RequestBody
public record PriceChange(
        @Doc("a constant") @Nullable Double value,
        @Doc("24 values for the hours of each day, from midnight") @Nullable List<Double> hourly,
        @Doc("of `hourly`, such as `+01:00`; default UTC") @Nullable String utcOffset,
        @Doc("up to 744 values that begin at `from` and repeat after the last")
                @Nullable List<Double> series,
        @Doc("of `series`, from `1m` to `31d`; default `1h`") @Nullable String step,
        @Doc("a time that is not in the past, or a span such as `+2h`; default now")
                @Nullable String from) {

    public static PriceChange constant(double value) {
        return new PriceChange(value, null, null, null, null, null);
    }
}
