package io.stoker.kubernetes.object;

import io.stoker.model.TopologyRules;
import java.util.List;

/// What a waiting pod asks of the scheduler.
///
/// @param index its rank by its own account, -1 for none
/// @param queue empty when it names none
/// @param selector conditions of a [io.stoker.model.NodeSelector] that must all hold
/// @param claims keys of its volume claims, see [Related]
/// @param problem why Stoker cannot place it; empty when it can
public record Needs(
        Member member,
        int index,
        String queue,
        int priority,
        boolean neverPreempts,
        long limitMillis,
        TopologyRules topology,
        List<String> selector,
        List<Taint> tolerations,
        List<String> claims,
        String problem) {
    /// @param gang empty for a pod on its own
    /// @param size 0 when `group` has it
    /// @param group key of a PodGroup or a Job, see [Related]; empty for none
    public record Member(String gang, int size, String group) {
        public static final Member ALONE = new Member("", 1, "");
    }

    /// {@return the needs of a pod without constraints}
    public static Needs of(Member member, int priority) {
        return new Needs(
                member,
                -1,
                "",
                priority,
                false,
                0,
                TopologyRules.NONE,
                List.of(),
                List.of(),
                List.of(),
                "");
    }
}
