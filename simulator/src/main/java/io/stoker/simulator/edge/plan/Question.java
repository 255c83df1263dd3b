package io.stoker.simulator.edge.plan;

import io.stoker.simulator.edge.experiment.ExperimentException;
import io.stoker.simulator.edge.experiment.MeasureNames;
import io.stoker.simulator.plan.Axis;
import io.stoker.simulator.plan.Goal;
import io.stoker.spec.document.Quantities;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What `stoker plan` is asked.
///
/// @param policies values to compare, by key; each combination gets a search of its own
public record Question(List<Goal> goals, Axis axis, Map<String, List<String>> policies) {
    private static final Pattern GOAL = Pattern.compile("\\s*([^<>]+?)\\s*([<>]=?)\\s*(.+?)\\s*");
    private static final Pattern RANGE =
            Pattern.compile("\\s*([^,/]+?)\\s*\\.\\.\\s*([^,/]+?)\\s*");
    private static final int MAX_VALUE = 1_000_000;
    private static final int MAX_GOALS = 8;
    private static final int MAX_VARIANTS = 16;

    /// @param vary one range, and any lists of values
    /// @throws ExperimentException that names the option
    public static Question read(List<String> goals, Map<String, String> vary) {
        if (goals.isEmpty() || goals.size() > MAX_GOALS) {
            throw new ExperimentException(
                    "--goal: expected 1 to %d goals such as 'waitSeconds.p95<10m', found %d"
                            .formatted(MAX_GOALS, goals.size()));
        }
        List<Axis> axes = new ArrayList<>();
        Map<String, List<String>> policies = new LinkedHashMap<>();
        vary.forEach((key, text) -> {
            Matcher range = RANGE.matcher(text);
            if (range.matches()) {
                axes.add(
                        axis(
                                key.equals("cluster.nodes") ? "nodes" : key,
                                range.group(1),
                                range.group(2)));
            } else {
                policies.put(key, List.of(text.split(",", -1)));
            }
        });
        if (axes.size() != 1) {
            throw new ExperimentException(
                    "--vary: expected one range such as nodes=40..80, spares=0..64, quota.QUEUE=8..64 or checkpoint=1m..2h, found "
                            + axes.size());
        }
        double variants =
                policies.values().stream().mapToDouble(List::size).reduce(1, (a, b) -> a * b);
        if (variants > MAX_VARIANTS) {
            throw new ExperimentException(
                    "--vary: expected at most %d combinations of policies, found %.0f"
                            .formatted(MAX_VARIANTS, variants));
        }
        return new Question(goals.stream().map(Question::goal).toList(), axes.getFirst(), policies);
    }

    private static Goal goal(String text) {
        Matcher parts = GOAL.matcher(text);
        if (!parts.matches()) {
            throw new ExperimentException(
                    "--goal: expected a measure, < or >, and a bound, in quotes, such as 'waitSeconds.p95<10m', found "
                            + text);
        }
        String measure = parts.group(1);
        String bound = parts.group(3);
        MeasureNames.requirePossible("--goal", measure);
        boolean ratio = measure.contains("Ratio");
        boolean time = measure.contains("Seconds");
        Optional<BigDecimal> number =
                ratio && bound.endsWith("%")
                        ? Quantities.number(bound.substring(0, bound.length() - 1).strip())
                                .map(percent -> percent.movePointLeft(2))
                        : Quantities.number(bound);
        return number.map(BigDecimal::doubleValue)
                .or(() ->
                        time
                                ? Quantities.durationMillis(bound).stream()
                                        .mapToObj(millis -> millis / 1_000.0)
                                        .findAny()
                                : Optional.empty())
                .filter(value ->
                        value >= 0 && (!ratio || value <= 1 || measure.startsWith("services.")))
                .map(value -> new Goal(measure, parts.group(2), value))
                .orElseThrow(() ->
                        new ExperimentException(
                                "--goal: expected %s for %s, found %s"
                                        .formatted(
                                                ratio
                                                        ? "a share such as 0.95 or 95%"
                                                        : time
                                                                ? "a time such as 10m"
                                                                : "a number of 0 or more",
                                                measure,
                                                bound)));
    }

    private static Axis axis(String name, String from, String to) {
        if (name.equals("quota")) {
            throw new ExperimentException(
                    "--vary: expected quota.QUEUE, such as quota.research=8..64, found quota");
        }
        boolean time = name.equals("checkpoint");
        // 0 would switch a limit off.
        long min =
                name.matches("spares|nodes\\..+|quota\\..+|.*\\.(quota|min|borrow|lend|spares)")
                        ? 0
                        : 1;
        long[] ends =
                Stream.of(from, to)
                        .flatMapToLong(text ->
                                time
                                        ? Quantities.durationMillis(text).stream()
                                                .map(millis -> millis / 1_000)
                                        : Quantities.whole(text, 0, MAX_VALUE).stream())
                        .filter(value -> value >= min && value <= MAX_VALUE)
                        .toArray();
        if (ends.length < 2 || ends[0] > ends[1]) {
            throw new ExperimentException(
                    "--vary %s: expected a rising range %s, found %s..%s"
                            .formatted(
                                    name,
                                    time
                                            ? "of times from 1s to 11d, such as 1m..2h"
                                            : "of whole numbers from %d to %d"
                                                    .formatted(min, MAX_VALUE),
                                    from,
                                    to));
        }
        return new Axis(name, ends[0], ends[1], time);
    }
}
