package io.stoker.simulator.plan;

import io.stoker.simulator.report.MeanOverRuns;
import java.util.List;
import java.util.Map;

/// One value that a search has tried.
///
/// @param dollarsPerMonth for all GPUs, used or not, in 730 hours
/// @param problem why it meets no goal whatever its measures are; empty for none
public record Point(
        long value,
        int nodes,
        long gpus,
        double dollarsPerMonth,
        Map<String, MeanOverRuns> measures,
        String problem,
        List<String> notices) {
    public MeanOverRuns cell(String measure) {
        return measures.getOrDefault(measure, new MeanOverRuns(0, 0, 0));
    }

    /// @param caution as in [Goal#metBy]
    public boolean meets(List<Goal> goals, int caution) {
        return problem.isEmpty()
                && goals.stream().allMatch(goal -> goal.metBy(cell(goal.measure()), caution));
    }
}
