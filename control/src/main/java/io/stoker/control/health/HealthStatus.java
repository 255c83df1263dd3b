package io.stoker.control.health;

import io.stoker.model.health.Finding;
import io.stoker.model.health.NodeFaults;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// The leader's forecasts, and how good they were since it began to lead.
///
/// @param since when the counts began, epoch milliseconds; 0 while nothing is recorded
/// @param background the risk of a node without evidence
/// @param nodes the nodes with evidence, by id
public record HealthStatus(
        long since,
        double background,
        Map<Integer, NodeRisk> nodes,
        Score score,
        List<Outcomes> outcomes) {
    /// Nothing is recorded.
    public static final HealthStatus OFF =
            new HealthStatus(
                    0, 0, Collections.emptySortedMap(), new Score(0, 0, 0, 0, 0), List.of());

    /// How warnings turned out.
    ///
    /// @param open warnings whose 48 hours are not over
    /// @param hits warnings that a failure followed
    /// @param failures all incidents, with or without a warning
    /// @param leadMillis time from warning to failure, summed over the hits
    public record Score(int open, long hits, long falseAlarms, long failures, long leadMillis) {}

    /// What followed the sampled forecasts with one kind of evidence.
    ///
    /// @param expected the sum of their risks
    /// @param failures how many of them a failure followed
    public record Outcomes(String basis, long forecasts, double expected, long failures) {}

    /// {@return a node's forecast, also where there is no evidence}
    public NodeRisk of(int nodeId) {
        NodeRisk known = nodes.get(nodeId);
        return known != null
                ? known
                : new NodeRisk(
                        since,
                        background,
                        NodeRisk.NO_EVIDENCE,
                        NodeFaults.none(nodeId),
                        List.of(),
                        0);
    }

    /// {@return the same without who uses GPUs outside Stoker, which is for operators}
    public HealthStatus withoutOutsidersNames() {
        UnaryOperator<Finding> hidden =
                one ->
                        one.kind() != Finding.Kind.FOREIGN_PROCESS
                                ? one
                                : new Finding(
                                        one.gpu(),
                                        one.uuid(),
                                        one.kind(),
                                        "used outside Stoker; jobs get it last");
        var shown = new TreeMap<>(nodes);
        shown.replaceAll((_, one) ->
                new NodeRisk(
                        one.at(),
                        one.risk(),
                        one.basis(),
                        one.history(),
                        one.findings().stream().map(hidden).toList(),
                        one.probationUntilAt()));
        return new HealthStatus(since, background, shown, score, outcomes);
    }
}
