package io.stoker.kubernetes.gang;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Chooses the size of node for pods that claim all GPUs of theirs, because limits must see the
/// number before the plan chooses the node. Free nodes come first, then small ones.
public final class NodeSizes {
    /// @param domain the rack or block, if the gang must stay within one
    public record Candidate(String node, long gpus, boolean busy, String domain) {}

    private NodeSizes() {}

    /// {@return a node of the right size for each pod, as far as there are nodes}
    public static List<Candidate> choose(List<Candidate> nodes, int pods) {
        Map<String, List<Candidate>> byDomain =
                nodes.stream()
                        .sorted(
                                Comparator.comparing(Candidate::busy)
                                        .thenComparing(Candidate::gpus))
                        .collect(
                                Collectors.groupingBy(
                                        Candidate::domain,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        return byDomain.values().stream()
                .map(all -> all.subList(0, Math.min(pods, all.size())))
                .min(
                        Comparator.<List<Candidate>>comparingInt(some -> -some.size())
                                .thenComparing(some -> some.getLast().busy()))
                .orElse(List.of());
    }
}
