package io.stoker.kubernetes.object;

import java.util.List;
import java.util.Map;

/// What matters of a pod of any scheduler, bound or not, besides its resources.
///
/// @param owner key of the object that makes it again, see [Related]; empty for none
/// @param nominated the node on which another scheduler has preempted for it; empty for none
/// @param avoids the pods that its required anti-affinity keeps away
/// @param exclusive its host ports, and [#DEVICES] if it has a resource claim
public record Traits(
        Needs.Member member,
        String owner,
        int priority,
        Map<String, String> labels,
        String nominated,
        List<PodSelector> avoids,
        List<String> exclusive) {
    public static final String DEVICES = "devices";

    public static Traits of(Needs.Member member, String owner, int priority) {
        return new Traits(member, owner, priority, Map.of(), "", List.of(), List.of());
    }
}
