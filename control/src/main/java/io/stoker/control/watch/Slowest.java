package io.stoker.control.watch;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// The slowest worker of a gang.
///
/// @param seconds its time for a step
/// @param medianSeconds that of the worker in the middle; of an even number, the faster of the two
public record Slowest(int rank, double seconds, double medianSeconds) {

    private static final double SLOW_RATIO = 1.5;

    /// {@return whether the others wait for it}
    public boolean slow() {
        return seconds > SLOW_RATIO * medianSeconds;
    }

    /// {@return the slowest by the step times of ranks; empty with fewer than two valid times}
    public static Optional<Slowest> among(SortedMap<Integer, Double> seconds) {
        List<Map.Entry<Integer, Double>> valid =
                seconds.entrySet().stream()
                        .filter(one -> one.getValue() > 0 && Double.isFinite(one.getValue()))
                        .sorted(Map.Entry.<Integer, Double>comparingByValue().reversed())
                        .toList();
        return valid.size() < 2
                ? Optional.empty()
                : Optional.of(
                        new Slowest(
                                valid.getFirst().getKey(),
                                valid.getFirst().getValue(),
                                valid.get(valid.size() / 2).getValue()));
    }
}
