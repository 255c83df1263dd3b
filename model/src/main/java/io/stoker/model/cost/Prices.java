package io.stoker.model.cost;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All rates of a cluster. Immutable.
public final class Prices {

    public static final Prices NONE = new Prices(List.of());

    private static final double WATT_MILLIS_PER_KWH = 3.6e9;

    private final SortedMap<String, Rate> rates = new TreeMap<>();

    public Prices(Collection<Rate> all) {
        all.forEach(rate -> rates.put(rate.name(), rate));
    }

    /// {@return every rate, by name}
    public Collection<Rate> rates() {
        return Collections.unmodifiableCollection(rates.values());
    }

    /// {@return what a holding costs from its start until a time} The cost of a part is the
    /// difference of two calls, so that parts add up to the whole exactly.
    public Cost cost(Holding held, long until) {
        long from = held.fromAt();
        long millis = Math.max(0, until - from);
        Rate others = rates.get(Rate.gpu(Rate.OTHER_TYPES));
        Rate.Sum gpus =
                sum(
                        rates.isEmpty() ? null : rates.get(Rate.gpu(held.gpuType())),
                        others,
                        from,
                        until);
        Rate.Sum energy = sum(rates.get(Rate.ENERGY), null, from, until);
        Rate.Sum carbon = sum(rates.get(Rate.CARBON), null, from, until);
        double dollars =
                gpus.area() * held.gpuMilli() / 1_000 / Curve.HOUR_MILLIS
                        + energy.area() * held.watts() / WATT_MILLIS_PER_KWH;
        return new Cost(
                held.gpuMilli() * millis,
                held.gpuMilli() * gpus.knownMillis(),
                Math.round(dollars * 1e6),
                Math.round(held.watts() * millis / 1_000),
                held.gpuMilli() * carbon.knownMillis(),
                Math.round(carbon.area() * held.watts() / WATT_MILLIS_PER_KWH * 1_000));
    }

    private static Rate.Sum sum(
            @Nullable Rate own, @Nullable Rate fallback, long from, long until) {
        if (own != null) {
            return own.sum(from, until, fallback);
        }
        return fallback == null ? Rate.Sum.NONE : fallback.sum(from, until, null);
    }
}
