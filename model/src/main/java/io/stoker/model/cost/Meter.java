package io.stoker.model.cost;

/// A running total for GPUs of one type that are taken and given back, such as a queue's.
/// Immutable.
///
/// @param milliwatts a whole number, so that the order of changes does not matter
/// @param startedAt when the total was zero
/// @param total from `startedAt` to `settledAt`
public record Meter(
        String gpuType,
        long gpuMilli,
        long milliwatts,
        long startedAt,
        long settledAt,
        Cost total) {

    public static Meter start(String gpuType, long at) {
        return new Meter(gpuType, 0, 0, at, at, Cost.ZERO);
    }

    /// {@return this meter after GPUs were taken (`sign` 1) or given back (-1)}
    public Meter change(Prices prices, long at, Holding held, int sign) {
        return new Meter(
                gpuType,
                gpuMilli + sign * held.gpuMilli(),
                milliwatts + sign * Math.round(held.watts() * 1_000),
                startedAt,
                Math.max(at, settledAt),
                totalAt(prices, at));
    }

    /// {@return this meter without what it has counted for a holding}
    public Meter refund(Prices prices, Holding unused) {
        Cost counted = prices.cost(unused.notBefore(startedAt), settledAt);
        return new Meter(gpuType, gpuMilli, milliwatts, startedAt, settledAt, total.minus(counted));
    }

    public Cost totalAt(Prices prices, long at) {
        return gpuMilli == 0 || at <= settledAt
                ? total
                : total.plus(prices.cost(holding(settledAt), at));
    }

    /// {@return what is held now, counted from a time on}
    public Holding holding(long fromAt) {
        return new Holding(gpuType, gpuMilli, milliwatts / 1_000.0, fromAt);
    }
}
