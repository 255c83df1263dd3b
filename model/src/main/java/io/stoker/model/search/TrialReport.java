package io.stoker.model.search;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/// What a trial has reported of its search's metric.
///
/// @param rungs in the order in which it reached them
/// @param last the last value of a worker that has exited with 0
public record TrialReport(List<Rung> rungs, OptionalDouble last) {
    public static final TrialReport NONE = new TrialReport(List.of(), OptionalDouble.empty());

    public TrialReport {
        rungs = List.copyOf(rungs);
        if (rungs.size() > Rung.MAX_NUMBER) {
            throw new IllegalArgumentException(
                    "rungs: expected at most %d, found %d"
                            .formatted(Rung.MAX_NUMBER, rungs.size()));
        }
    }

    public static TrialReport of(Rung rung) {
        return new TrialReport(List.of(rung), OptionalDouble.empty());
    }

    public static TrialReport ofLast(double value) {
        return new TrialReport(List.of(), OptionalDouble.of(value));
    }

    /// {@return this and what is new in a later report} The first value at a rung stays.
    public TrialReport plus(TrialReport later) {
        var all = new ArrayList<>(rungs);
        for (Rung rung : later.rungs) {
            if (all.stream().noneMatch(one -> one.number() == rung.number())) {
                all.add(rung);
            }
        }
        return new TrialReport(all, later.last.isPresent() ? later.last : last);
    }

    public Optional<Rung> at(int number) {
        return rungs.stream().filter(one -> one.number() == number).findFirst();
    }

    /// {@return its newest value; NaN if it has none}
    public double value() {
        return last.orElse(rungs.isEmpty() ? Double.NaN : rungs.getLast().value());
    }
}
