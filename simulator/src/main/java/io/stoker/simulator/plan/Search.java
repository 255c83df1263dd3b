package io.stoker.simulator.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// The search for the least value that meets some goals.
public final class Search {
    /// Values beyond those that the answer needs narrow its interval, up to this many in all.
    private static final int BUDGET = 10;

    private static final int SURVEY_PARTS = 4;
    private static final int WIDENING_BUDGET = 3;

    private final List<Goal> goals;
    private final LongFunction<Point> simulate;
    private final NavigableMap<Long, Point> tried = new TreeMap<>();
    private final List<List<Goal>> bounds = new ArrayList<>();
    private boolean contiguous;
    private long min;

    public Search(List<Goal> goals, LongFunction<Point> simulate) {
        this.goals = goals;
        bounds.add(goals);
        this.simulate = simulate;
    }

    /// Tries each of these values, for a setting of which more is not always better.
    public Search scan(List<Long> values) {
        values.forEach(this::at);
        return this;
    }

    /// Halves the range, which assumes that a larger value is no worse.
    ///
    /// @param guesses values to try first, from the result of the largest
    public Search bisect(long from, long to, Function<Point, List<Long>> guesses) {
        contiguous = true;
        min = from;
        Point largest = at(to);
        // A goal such as a high utilisation is met only by a smaller value.
        for (int part = SURVEY_PARTS - 1; part >= 0 && answer().isEmpty(); part--) {
            at(from + (to - from) * part / SURVEY_PARTS);
        }
        if (answer().isEmpty()) {
            return this;
        }
        for (long guess : guesses.apply(largest)) {
            long high = answer().orElseThrow().value();
            if (guess > below(high) && guess < high) {
                at(guess);
            }
        }
        narrow(0, Integer.MAX_VALUE);
        if (tried.size() != BUDGET) {
            at(Math.min(to, answer().orElseThrow().value() + 1));
        }
        narrow(1, BUDGET);
        narrow(-1, BUDGET);
        narrow(0, Integer.MAX_VALUE);
        return this;
    }

    /// Widens the interval to the answer for other bounds, which stand for an error of the model.
    public void widen(List<Goal> others) {
        bounds.add(others);
        if (contiguous && answer().isPresent()) {
            narrow(others, 0, tried.size() + WIDENING_BUDGET);
            narrow(0, Integer.MAX_VALUE);
        }
    }

    private void narrow(int caution, int budget) {
        narrow(goals, caution, budget);
    }

    private void narrow(List<Goal> wanted, int caution, int budget) {
        while (tried.size() < budget
                && least(wanted, caution).orElse(null) instanceof Point high
                && high.value() - below(high.value()) > 1) {
            at(Math.floorDiv(below(high.value()) + high.value(), 2));
        }
    }

    private long below(long value) {
        return Objects.requireNonNullElse(tried.lowerKey(value), min - 1);
    }

    private Point at(long value) {
        return tried.computeIfAbsent(value, simulate::apply);
    }

    private Optional<Point> least(List<Goal> wanted, int caution) {
        return tried.values().stream().filter(point -> point.meets(wanted, caution)).findFirst();
    }

    public List<Point> points() {
        return List.copyOf(tried.values());
    }

    public Optional<Point> answer() {
        return least(goals, 0);
    }

    /// {@return the least value that the 95 % intervals do not rule out}
    public Optional<Long> low() {
        return bounds.stream()
                .flatMap(one -> least(one, -1).stream())
                .map(point -> contiguous ? below(point.value()) + 1 : point.value())
                .min(Long::compare);
    }

    /// {@return the least value whose whole intervals meet the goals}
    public Optional<Long> high() {
        return bounds.stream()
                .map(one -> least(one, 1))
                .max(Comparator.comparingLong(one -> one.map(Point::value).orElse(Long.MAX_VALUE)))
                .orElseThrow()
                .map(Point::value);
    }

    /// {@return the tried values on both sides of the answer}
    public List<Point> neighbours() {
        return answer().stream()
                .flatMap(point ->
                        Stream.concat(
                                tried
                                        .headMap(point.value(), false)
                                        .descendingMap()
                                        .values()
                                        .stream()
                                        .limit(1),
                                tried.tailMap(point.value(), false).values().stream().limit(1)))
                .toList();
    }

    /// {@return the tried value that does best on the first goal}
    public Optional<Point> best() {
        Goal goal = goals.getFirst();
        return tried.values().stream()
                .filter(point -> point.problem().isEmpty() && point.cell(goal.measure()).runs() > 0)
                .max(Comparator.comparingDouble(point -> goal.margin(point.cell(goal.measure()))));
    }

    /// {@return whether a value above the answer misses the goals}
    public boolean missesAbove() {
        return answer().stream()
                .flatMap(point -> tried.tailMap(point.value(), false).values().stream())
                .anyMatch(point -> !point.meets(goals, 0));
    }
}
