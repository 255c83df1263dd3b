package io.stoker.model.health;

import java.util.Arrays;

/// Statistics that a few wild values do not move.
final class Medians {
    /// Makes the MAD of normal noise equal to its standard deviation.
    private static final double MAD_SCALE = 1.4826;

    private Medians() {}

    /// {@return the median; `NaN` of no values}
    static double of(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int n = sorted.length;
        return n == 0 ? Double.NaN : (sorted[(n - 1) / 2] + sorted[n / 2]) / 2;
    }

    /// {@return the scaled median absolute deviation (MAD)}
    static double deviation(double[] values) {
        double median = of(values);
        return MAD_SCALE * of(Arrays.stream(values).map(one -> Math.abs(one - median)).toArray());
    }
}
