package io.stoker.simulator.edge.replay;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Counts the jobs that a replay changes, by the kind of change.
final class Deviations {
    private static final int MAX_EXAMPLES = 5;

    private final Map<String, Integer> jobs = new LinkedHashMap<>();
    private final Map<String, Set<String>> examples = new HashMap<>();

    /// @param example empty for none
    void add(String change, String example) {
        jobs.merge(change, 1, Integer::sum);
        Set<String> known = examples.computeIfAbsent(change, _ -> new TreeSet<>());
        if (!example.isEmpty() && known.size() < MAX_EXAMPLES) {
            known.add(example);
        }
    }

    List<String> notices(int total) {
        return jobs.entrySet().stream()
                .map(change -> {
                    Set<String> known = examples.getOrDefault(change.getKey(), Set.of());
                    return "%d of %d jobs %s%s"
                            .formatted(
                                    change.getValue(),
                                    total,
                                    change.getKey(),
                                    known.isEmpty()
                                            ? ""
                                            : " (%s%s)"
                                                    .formatted(
                                                            known.size() < MAX_EXAMPLES
                                                                    ? ""
                                                                    : "such as ",
                                                            String.join(", ", known)));
                })
                .toList();
    }
}
