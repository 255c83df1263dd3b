package io.stoker.simulator.serve;

import java.util.Arrays;
import java.util.Optional;

/// Weighted times in buckets that are 1 % apart.
final class LatencyHistogram {
    private static final double STEP = 0.01;
    private final double[] weights = new double[2_400];
    private final double[] sums = new double[weights.length];

    void add(double millis, double weight) {
        int bucket = Math.clamp(Math.round(StrictMath.log1p(millis) / STEP), 0, weights.length - 1);
        weights[bucket] += weight;
        sums[bucket] += weight * millis / 1_000;
    }

    Optional<ServiceResult.Latency> seconds() {
        double total = Arrays.stream(weights).sum();
        return total == 0
                ? Optional.empty()
                : Optional.of(
                        new ServiceResult.Latency(
                                Arrays.stream(sums).sum() / total,
                                at(0.5 * total),
                                at(0.9 * total),
                                at(0.99 * total)));
    }

    private double at(double weight) {
        int bucket = 0;
        for (double below = weights[0]; below < weight; below += weights[bucket]) {
            bucket++;
        }
        return sums[bucket] / weights[bucket];
    }
}
