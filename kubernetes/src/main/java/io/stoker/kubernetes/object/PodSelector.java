package io.stoker.kubernetes.object;

import java.util.List;
import java.util.Map;

/// The pods that a disruption budget or an affinity term means.
///
/// @param namespaces empty for all
/// @param topologyKey of an affinity term; else empty
public record PodSelector(List<String> namespaces, List<Requirement> all, String topologyKey) {
    /// @param values empty for any value
    public record Requirement(String key, boolean negated, List<String> values) {
        boolean holds(Map<String, String> labels) {
            return negated
                    != (labels.containsKey(key)
                            && (values.isEmpty() || values.contains(labels.get(key))));
        }
    }

    public boolean matches(Pod pod) {
        return (namespaces.isEmpty() || namespaces.contains(pod.namespace()))
                && all.stream().allMatch(one -> one.holds(pod.traits().labels()));
    }
}
