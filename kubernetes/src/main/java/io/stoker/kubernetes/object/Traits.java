package io.stoker.kubernetes.object;

import java.util.List;
import java.util.Map;

/// What matters of a pod of any scheduler, bound or not, besides its resources.
///
/// @param nominated the node on which another scheduler has preempted for it; empty for none
/// @param avoids the pods that its required anti-affinity keeps away
/// @param exclusive its host ports, and [#DEVICES] if it has a resource claim
/// @param claims keys of its volume claims, see [Related]
public record Traits(
        Needs.Member member,
        Owner owner,
        int priority,
        Map<String, String> labels,
        String nominated,
        List<PodSelector> avoids,
        List<String> exclusive,
        List<String> claims) {
    public static final String DEVICES = "devices";

    /// The object that makes a pod again.
    public record Owner(String kind, String name, String uid) {
        public static final Owner NONE = new Owner("", "", "");

        public boolean isJob() {
            return kind.equals(Related.JOB);
        }
    }

    public static Traits of(Needs.Member member, Owner owner, int priority) {
        return new Traits(member, owner, priority, Map.of(), "", List.of(), List.of(), List.of());
    }
}
