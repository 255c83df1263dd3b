package io.stoker.kubernetes.object;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What matters of a pod of any scheduler, bound or not, besides its resources.
///
/// @param nominated the node on which a scheduler has preempted for it, or prepares it; empty for
///   none
/// @param avoids the pods that its required anti-affinity keeps away
/// @param exclusive its host ports, and [#DEVICES] if it has a resource claim
/// @param claims keys of its volume claims, see [Related]
/// @param annotations those of [#ANNOTATIONS] that it has
@RecordBuilder
public record Traits(
        Needs.Member member,
        Owner owner,
        int priority,
        Map<String, String> labels,
        String nominated,
        List<PodSelector> avoids,
        List<String> exclusive,
        List<String> claims,
        Map<String, String> annotations) {
    public static final String DEVICES = "devices";
    public static final String TIMELINE = "stoker.io/timeline";
    public static final String ON_FAILURE = "stoker.io/on-failure";
    public static final String TASK = "volcano.sh/task-spec";
    public static final String FAST_ADMISSION = "kueue.x-k8s.io/pod-group-fast-admission";
    public static final List<String> ANNOTATIONS =
            List.of(TIMELINE, ON_FAILURE, TASK, FAST_ADMISSION);

    /// Set by the reader for a pod that may still get a PodGroup.
    public static final String AWAITS_GROUP = "awaits group";

    /// Set by the reader to `terminationGracePeriodSeconds`, unless that is the default.
    public static final String GRACE = "grace period";

    /// Set by the reader to a warning about annotations that have no effect.
    public static final String IGNORED = "ignored annotations";

    public static final String DEFAULT_GRACE = "30";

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
        return new Traits(
                member, owner, priority, Map.of(), "", List.of(), List.of(), List.of(), Map.of());
    }

    /// {@return its task in a Volcano PodGroup; empty for none}
    public String task() {
        return annotations.getOrDefault(TASK, labels.getOrDefault(TASK, ""));
    }

    public Traits annotated(Map<String, String> added) {
        var all = new TreeMap<>(annotations);
        all.putAll(added);
        return TraitsBuilder.builder(this).annotations(Map.copyOf(all)).build();
    }

    public Traits withDevices() {
        List<String> all =
                Stream.concat(exclusive.stream(), Stream.of(DEVICES)).distinct().toList();
        return TraitsBuilder.builder(this).exclusive(all).build();
    }

    public long graceSeconds() {
        return Long.parseLong(annotations.getOrDefault(GRACE, DEFAULT_GRACE));
    }
}
