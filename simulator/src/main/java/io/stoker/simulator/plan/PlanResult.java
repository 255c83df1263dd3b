package io.stoker.simulator.plan;

import io.stoker.simulator.report.MeanOverRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The answer to a planner's question.
///
/// @param variants one for each combination of policies
/// @param backTest of the cluster and the policy as they are written
public record PlanResult(
        String name,
        List<Goal> goals,
        Axis axis,
        List<Variant> variants,
        Optional<BackTest> backTest,
        List<String> assumptions,
        List<String> notices,
        Optional<Today> today) {

    /// {@return sentences on the recorded cluster, and on other rules for it}
    public List<String> findings() {
        return today.map(Today::findings).orElse(List.of());
    }

    /// The search under some settings.
    public record Variant(Map<String, String> settings, Search search) {}

    /// {@return the variant with the least answer; the first when none has one}
    public Variant chosen() {
        return Collections.min(
                variants,
                Comparator.comparingLong(
                        one -> one.search().answer().map(Point::value).orElse(Long.MAX_VALUE)));
    }

    public String goal() {
        return "Goal: "
                + goals.stream().map(Goal::text).collect(Collectors.joining(", and "))
                + ".";
    }

    /// {@return the answer of one variant in a few words}
    public String headline(Variant variant) {
        return variant.search()
                        .answer()
                        .map(point ->
                                "The least that meets the goal: "
                                        + (hasRange(variant.search())
                                                ? range(variant.search())
                                                : axis.text(point.value())))
                        .orElse(
                                "None of the values tried for %s, from %s to %s, meets the goal"
                                        .formatted(
                                                axis.name(),
                                                axis.number(axis.min()),
                                                axis.number(axis.max())))
                + (variant.settings().isEmpty()
                        ? ""
                        : ", with " + Plain.settings(variant.settings()));
    }

    /// {@return sentences on the answer's interval and limits}
    public List<String> remarks(Search search) {
        List<String> remarks = new ArrayList<>();
        search.answer()
                .ifPresent(point -> {
                    remarks.add(origin(search, point));
                    if (point.value() == axis.min() && axis.min() > 1) {
                        remarks.add("That is the start of the range, so less may be enough.");
                    }
                    if (search.missesAbove()) {
                        remarks.add(
                                "Some larger values miss the goal, so more is not always better here.");
                    }
                });
        if (axis.time() || search.answer().isEmpty()) {
            Goal goal = goals.getFirst();
            remarks.add(
                    search.best()
                            .map(best ->
                                    "The best result is %s, with %s."
                                            .formatted(
                                                    goal.text(best.cell(goal.measure())),
                                                    axis.text(best.value())))
                            .orElse("No run has a usable value of %s.".formatted(goal.measure())));
        }
        return remarks;
    }

    /// {@return whether the back-test supports more than one answer}
    private boolean hasRange(Search search) {
        return today.isPresent() && !search.low().equals(search.high());
    }

    private String range(Search search) {
        return search.high().isPresent()
                ? axis.text(interval(search))
                : axis.text(search.low().orElseThrow()) + " or more";
    }

    private String origin(Search search, Point answer) {
        if (today.isEmpty()) {
            return "95 %% interval over the seeds, without the error of the model: %s."
                    .formatted(interval(search));
        }
        return hasRange(search)
                ? "That range includes the back-test's error; the model alone gives %s."
                        .formatted(axis.text(answer.value()))
                : "With the back-test's error: the same.";
    }

    private String interval(Search search) {
        return search.low().map(axis::number).orElse("-")
                + search.high().map(high -> " to " + axis.number(high)).orElse(" or more");
    }

    /// {@return one sentence on how far to trust the answer}
    public String trust() {
        return backTest.map(test ->
                        "In the back-test, "
                                + test.verdict()
                                + "."
                                + test.secondHalf()
                                + (test.understates()
                                        ? " The answer may therefore be too low."
                                        : ""))
                .orElse(
                        "No recorded waits were compared, so nothing shows how close this model is to a real cluster.");
    }

    /// {@return what power limits save and cost, if they are simulated and no goal shows it}
    public List<String> powerMeasures() {
        boolean simulated =
                variants.stream()
                        .flatMap(one -> one.search().points().stream())
                        .anyMatch(point -> point.cell("totalEnergyKwh").runs() > 0);
        return Stream.of("totalEnergyKwh", "jctSeconds.mean")
                .filter(name ->
                        simulated && goals.stream().map(Goal::measure).noneMatch(name::equals))
                .toList();
    }

    public List<String> headings() {
        return Stream.of(
                        Stream.of(axis.name(), "GPUs"),
                        goals.stream().map(Goal::measure),
                        powerMeasures().stream(),
                        Stream.of("GPUs in use", "$ a month", "goal"))
                .flatMap(part -> part)
                .toList();
    }

    /// {@return the cells under [#headings]}
    public List<String> cells(Point point) {
        MeanOverRuns used = point.cell("gpuAllocatedRatio");
        String verdict = point.meets(goals, 0) ? "met" : "missed";
        String doubt = point.meets(goals, 1) == point.meets(goals, -1) ? "" : ", within the noise";
        return Stream.of(
                        Stream.of(
                                axis.number(point.value()),
                                used.runs() == 0 ? "-" : Long.toString(point.gpus())),
                        goals.stream().map(goal -> goal.text(point.cell(goal.measure()))),
                        powerMeasures().stream()
                                .map(name ->
                                        point.cell(name).runs() == 0
                                                ? "-"
                                                : Plain.measure(name, point.cell(name).mean())),
                        Stream.of(
                                used.runs() == 0 ? "-" : Math.round(100 * used.mean()) + " %",
                                used.runs() == 0 ? "-" : Plain.number(point.dollarsPerMonth()),
                                point.problem().isEmpty()
                                        ? verdict + doubt
                                        : "missed: " + point.problem()))
                .flatMap(part -> part)
                .toList();
    }
}
