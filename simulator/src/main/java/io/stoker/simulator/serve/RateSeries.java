package io.stoker.simulator.serve;

import java.util.Arrays;
import java.util.stream.LongStream;

/// Requests a second over time. NaN is a gap in the recording: nothing is known of that time.
public final class RateSeries implements ServiceLoad {
    private final long[] startsMillis;
    private final double[] rates;
    private final boolean interpolated;

    /// @param startsMillis rising from 0: the start of each rate, and then the end of the last
    /// @param interpolated whether a rate moves evenly to the next one, instead of holding
    public RateSeries(long[] startsMillis, double[] rates, boolean interpolated) {
        this.startsMillis = startsMillis.clone();
        this.rates = rates.clone();
        this.interpolated = interpolated;
    }

    /// {@return rates that each last for one step}
    public static RateSeries even(long stepMillis, double[] rates, boolean interpolated) {
        return new RateSeries(
                LongStream.rangeClosed(0, rates.length).map(i -> i * stepMillis).toArray(),
                rates,
                interpolated);
    }

    @Override
    public long endMillis() {
        return startsMillis[rates.length];
    }

    /// {@return the rate at a time; NaN in a gap and after the end}
    public double at(long millis) {
        int i = index(millis);
        if (i >= rates.length) {
            return Double.NaN;
        }
        if (!interpolated || i + 1 == rates.length || Double.isNaN(rates[i + 1])) {
            return rates[i];
        }
        double share =
                (double) (millis - startsMillis[i]) / (startsMillis[i + 1] - startsMillis[i]);
        return rates[i] + share * (rates[i + 1] - rates[i]);
    }

    /// {@return when the next rate starts}
    long nextMillis(long millis) {
        int i = index(millis);
        return i >= rates.length ? Long.MAX_VALUE : startsMillis[i + 1];
    }

    private int index(long millis) {
        int found = Arrays.binarySearch(startsMillis, millis);
        return found >= 0 ? found : -found - 2;
    }
}
