package io.stoker.model.cost;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/// One price or carbon intensity with its changes over time.
///
/// @param name [#ENERGY], [#CARBON] or [#gpu]
/// @param periods by ascending time; the rate is unknown before the first
public record Rate(String name, List<Period> periods) {

    /// Dollars for a kilowatt-hour.
    public static final String ENERGY = "energy";

    /// Grams of carbon dioxide for a kilowatt-hour.
    public static final String CARBON = "carbon";

    /// The GPU type that stands for every type without a price of its own.
    public static final String OTHER_TYPES = "*";

    public static final String GPU_PREFIX = "gpu:";
    public static final int MAX_RATES = 1_000;
    public static final int MAX_PERIODS = 10_000;
    public static final int MAX_VALUES = 744;
    public static final double MAX_VALUE = 10_000;

    public Rate {
        periods = List.copyOf(periods);
    }

    /// A rate from `fromAt` until the next period.
    ///
    /// @param curve empty when the rate is unknown from then on
    public record Period(long fromAt, Optional<Curve> curve) {

        public Period {
            List<Double> values = curve.map(Curve::values).orElse(List.of());
            if (values.size() > MAX_VALUES) {
                throw new IllegalArgumentException(
                        "price: expected at most %d values, found %d"
                                .formatted(MAX_VALUES, values.size()));
            }
            for (double value : values) {
                if (!(value >= 0 && value <= MAX_VALUE)) {
                    throw new IllegalArgumentException(
                            "price: expected a number from 0 to 10000, found " + value);
                }
            }
        }
    }

    /// A rate summed over time.
    ///
    /// @param area the rate times milliseconds
    /// @param knownMillis the part of the time in which the rate was known
    public record Sum(double area, long knownMillis) {
        static final Sum NONE = new Sum(0, 0);
    }

    /// {@return the name of the price in dollars for one hour of a GPU of this type}
    public static String gpu(String type) {
        return GPU_PREFIX + type;
    }

    /// {@return this rate with a period that replaces one of the same time} Beyond [#MAX_PERIODS]
    /// the oldest period is dropped.
    public Rate with(Period period) {
        List<Period> all = new ArrayList<>(periods);
        all.removeIf(one -> one.fromAt() == period.fromAt());
        all.add(period);
        all.sort(Comparator.comparingLong(Period::fromAt));
        return new Rate(name, all.subList(Math.max(0, all.size() - MAX_PERIODS), all.size()));
    }

    public OptionalDouble valueAt(long at) {
        int index = indexAt(at);
        Optional<Curve> curve = index < 0 ? Optional.empty() : periods.get(index).curve();
        return curve.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(curve.get().valueAt(at));
    }

    /// {@return the first time after `at` at which the rate may change; `Long.MAX_VALUE` for never}
    public long nextChangeAt(long at) {
        int index = indexAt(at);
        long next = index + 1 < periods.size() ? periods.get(index + 1).fromAt() : Long.MAX_VALUE;
        return index < 0
                ? next
                : Math.min(
                        next,
                        periods.get(index).curve().map(curve -> curve.nextStepAt(at)).orElse(next));
    }

    /// @param fallback applies where this rate is unknown
    Sum sum(long from, long until, @Nullable Rate fallback) {
        double area = 0;
        long known = 0;
        int index = indexAt(from);
        for (long at = from; at < until; index++) {
            long end =
                    index + 1 < periods.size()
                            ? Math.min(until, periods.get(index + 1).fromAt())
                            : until;
            Optional<Curve> curve = index < 0 ? Optional.empty() : periods.get(index).curve();
            Sum part =
                    curve.isPresent()
                            ? new Sum(curve.get().area(at, end), end - at)
                            : fallback == null ? Sum.NONE : fallback.sum(at, end, null);
            area += part.area();
            known += part.knownMillis();
            at = end;
        }
        return new Sum(area, known);
    }

    /// {@return the period in force, -1 before the first}
    private int indexAt(long at) {
        int low = -1;
        int high = periods.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (periods.get(middle).fromAt() <= at) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
