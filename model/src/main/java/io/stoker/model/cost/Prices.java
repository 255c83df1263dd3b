package io.stoker.model.cost;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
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

    /// {@return a rate's value at a time; a GPU type without its own price has that of `*`}
    public OptionalDouble valueAt(String name, long at) {
        Rate rate = rates.get(name);
        OptionalDouble own = rate == null ? OptionalDouble.empty() : rate.valueAt(at);
        Rate others =
                name.startsWith(Rate.GPU_PREFIX) ? rates.get(Rate.gpu(Rate.OTHER_TYPES)) : null;
        return own.isPresent() || others == null ? own : others.valueAt(at);
    }

    /// {@return the first time after `at` at which one of the named rates may change}
    public long nextChangeAt(Collection<String> names, long at) {
        return names.stream()
                .map(rates::get)
                .mapToLong(rate -> rate == null ? Long.MAX_VALUE : rate.nextChangeAt(at))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// {@return what a holding costs in an hour at the rates of one moment; empty without a price}
    public OptionalDouble dollarsPerHour(Holding held, long at) {
        if (held.gpuMilli() == 0) {
            return OptionalDouble.of(0);
        }
        OptionalDouble gpu = valueAt(Rate.gpu(held.gpuType()), at);
        double energy = valueAt(Rate.ENERGY, at).orElse(0) * held.watts() / 1_000;
        return gpu.isEmpty()
                ? gpu
                : OptionalDouble.of(gpu.getAsDouble() * held.gpuMilli() / 1_000 + energy);
    }

    /// {@return the same for several holdings; empty when one has no price}
    public OptionalDouble dollarsPerHour(Collection<Holding> all, long at) {
        double sum = 0;
        for (Holding held : all) {
            OptionalDouble one = dollarsPerHour(held, at);
            if (one.isEmpty()) {
                return one;
            }
            sum += one.getAsDouble();
        }
        return OptionalDouble.of(sum);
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
                ofGpus(gpus.area(), held.gpuMilli()) + ofEnergy(energy.area(), held.watts());
        return new Cost(
                held.gpuMilli() * millis,
                held.gpuMilli() * gpus.knownMillis(),
                Math.round(dollars * 1e6),
                Math.round(held.watts() * millis / 1_000),
                held.gpuMilli() * carbon.knownMillis(),
                Math.round(ofEnergy(carbon.area(), held.watts()) * 1_000));
    }

    /// {@return dollars for the [Curve#area] of a price per GPU-hour}
    public static double ofGpus(double area, long gpuMilli) {
        return area * gpuMilli / 1_000 / Curve.HOUR_MILLIS;
    }

    /// {@return dollars or grams for the [Curve#area] of a rate per kilowatt-hour}
    public static double ofEnergy(double area, double watts) {
        return area * watts / WATT_MILLIS_PER_KWH;
    }

    private static Rate.Sum sum(
            @Nullable Rate own, @Nullable Rate fallback, long from, long until) {
        if (own != null) {
            return own.sum(from, until, fallback);
        }
        return fallback == null ? Rate.Sum.NONE : fallback.sum(from, until, null);
    }
}
