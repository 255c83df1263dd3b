package io.stoker.simulator.pool;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What one pool cost in a run.
///
/// @param nodeHours from each resume to the suspend, so boots and failed boots count
/// @param resumes nodes that were resumed
/// @param failedResumes those of them that never joined
/// @param timeline each change of the number of paid nodes, thinned out in long runs
public record PoolResult(
        String name,
        int max,
        double nodeHours,
        double gpuHours,
        int peakNodes,
        int resumes,
        int failedResumes,
        int suspends,
        List<Point> timeline) {
    public PoolResult {
        timeline = List.copyOf(timeline);
    }

    public record Point(double seconds, int nodes) {}

    /// {@return its measures by name}
    public Map<String, Double> numbers() {
        var all = new LinkedHashMap<String, Double>();
        all.put("nodeHours", nodeHours);
        all.put("gpuHours", gpuHours);
        all.put("peakNodes", (double) peakNodes);
        all.put("resumes", (double) resumes);
        all.put("failedResumes", (double) failedResumes);
        all.put("suspends", (double) suspends);
        return all;
    }
}
