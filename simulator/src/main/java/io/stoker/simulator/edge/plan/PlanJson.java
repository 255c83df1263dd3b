package io.stoker.simulator.edge.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.simulator.plan.Axis;
import io.stoker.simulator.plan.Goal;
import io.stoker.simulator.plan.PlanResult;
import io.stoker.simulator.plan.Point;
import io.stoker.simulator.plan.Search;
import java.util.List;
import java.util.stream.Stream;

/// A plan as `-o json` prints it.
public final class PlanJson {
    private final ObjectMapper mapper = new ObjectMapper();
    private final PlanResult plan;

    private PlanJson(PlanResult plan) {
        this.plan = plan;
    }

    public static String of(PlanResult plan) {
        return new PlanJson(plan).root().toString();
    }

    private ObjectNode root() {
        ObjectNode root =
                mapper.createObjectNode()
                        .put("experiment", plan.name())
                        .put("vary", plan.axis().name());
        plan.goals()
                .forEach(goal ->
                        root.withArrayProperty("goals")
                                .addObject()
                                .put("measure", goal.measure())
                                .put("operator", goal.operator())
                                .put("bound", goal.bound()));
        root.setAll(answer(plan.chosen()));
        for (PlanResult.Variant variant : plan.variants()) {
            root.withArrayProperty("policies")
                    .add(
                            answer(variant)
                                    .<ObjectNode>set("points", points(variant.search().points())));
        }
        root.set(
                "backTest",
                plan.backTest().<JsonNode>map(mapper::valueToTree).orElse(root.nullNode()));
        root.set("today", plan.today().<JsonNode>map(mapper::valueToTree).orElse(root.nullNode()));
        root.set("assumptions", mapper.valueToTree(plan.assumptions()));
        return root.set("notices", mapper.valueToTree(plan.notices()));
    }

    private ObjectNode answer(PlanResult.Variant variant) {
        Search search = variant.search();
        ObjectNode json =
                mapper.createObjectNode().put("summary", plan.headline(variant)).putNull("answer");
        json.set("settings", mapper.valueToTree(variant.settings()));
        search.answer()
                .map(this::point)
                .ifPresent(answer -> {
                    answer.putObject("interval")
                            .put("low", search.low().orElse(null))
                            .put("high", search.high().orElse(null));
                    json.set("answer", answer.set("neighbours", points(search.neighbours())));
                });
        return json;
    }

    private ArrayNode points(List<Point> points) {
        return mapper.createArrayNode().addAll(points.stream().map(this::point).toList());
    }

    private ObjectNode point(Point point) {
        Axis axis = plan.axis();
        ObjectNode json = mapper.createObjectNode().put("value", point.value());
        if (!point.measures().isEmpty()) {
            json.put("nodes", point.nodes())
                    .put("gpus", point.gpus())
                    .put("dollarsPerMonth", Math.round(point.dollarsPerMonth()));
        }
        json.put(
                axis.time()
                        ? axis.name() + "Seconds"
                        : axis.name().startsWith("quota.") ? "quota" : axis.name(),
                point.value());
        json.put("meetsGoal", point.meets(plan.goals(), 0))
                .put("problem", point.problem().isEmpty() ? null : point.problem());
        Stream.concat(
                        plan.goals().stream().map(Goal::measure),
                        Stream.concat(
                                Stream.of("gpuAllocatedRatio", "costDollars"),
                                plan.powerMeasures().stream()))
                .filter(name -> point.cell(name).runs() > 0)
                .forEach(name ->
                        json.withObjectProperty("measures")
                                .set(name, mapper.valueToTree(point.cell(name))));
        return json;
    }
}
