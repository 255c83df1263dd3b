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

    /// A port on all addresses, such as `:22/TCP`, overlaps with that port on any one.
    public boolean sharesPort(Traits other) {
        return exclusive.stream()
                .filter(port -> !port.equals(DEVICES))
                .anyMatch(port ->
                        other.exclusive.stream()
                                .anyMatch(used -> covers(port, used) || covers(used, port)));
    }

    private static boolean covers(String port, String other) {
        return port.equals(other) || port.lastIndexOf(':') == 0 && other.endsWith(port);
    }

    /// {@return whether its operator deletes the other pods when this one has succeeded}
    public boolean isLauncher() {
        return List.of("launcher", "master")
                .contains(labels.getOrDefault("training.kubeflow.org/job-role", ""));
    }

    public static Traits of(Needs.Member member, Owner owner, int priority) {
        return new Traits(member, owner, priority, Map.of(), "", List.of(), List.of(), List.of());
    }
}
