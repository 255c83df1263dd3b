package io.stoker.kubernetes.object;

import java.util.List;
import java.util.Optional;

/// An object that affects pods, such as a PodGroup, a Job, a volume or a disruption budget.
///
/// @param key such as `Job train in ml`, see [#key(String, String, String)]
/// @param size a group's minimum, the disruptions that a budget allows, the volumes that a node can
///   attach, or a PriorityClass's value
/// @param volume key of a claim's volume; empty for none
/// @param selector the nodes that reach a volume, as in [Needs]
/// @param problem why Stoker cannot bind its pods directly; empty when it can
/// @param independent whether a group's pods go on without each other
/// @param pods those of a disruption budget
public record Related(
        String key,
        int size,
        String volume,
        List<String> selector,
        String problem,
        boolean independent,
        Optional<PodSelector> pods,
        GroupRules rules) {
    public static final String PRIORITY_CLASS = "PriorityClass";
    public static final String JOB = "Job";
    public static final String NAMESPACE = "Namespace";
    public static final String CSI_NODE = "CSINode";

    public Related(String key, int size, String volume, List<String> selector, String problem) {
        this(key, size, volume, selector, problem, false, Optional.empty(), GroupRules.NONE);
    }

    public static Related sized(String key, int size, boolean independent) {
        return new Related(
                key, size, "", List.of(), "", independent, Optional.empty(), GroupRules.NONE);
    }

    public static String key(String kind, String namespace, String name) {
        return kind + " " + name + (namespace.isEmpty() ? "" : " in " + namespace);
    }
}
