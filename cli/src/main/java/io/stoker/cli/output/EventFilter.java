package io.stoker.cli.output;

import io.stoker.api.cluster.ClusterEvent;
import java.util.List;
import java.util.Set;

/// Keeps bookkeeping events out of human-readable output, as the dashboard does.
public final class EventFilter {
    private static final Set<String> INTERNAL = Set.of("KeyUsed", "KeyForgotten", "TaskDiverged");

    private EventFilter() {}

    /// {@return the events that are not internal, in the same order}
    public static List<ClusterEvent> visible(List<ClusterEvent> events) {
        return events.stream()
                .filter(event -> !INTERNAL.contains(Cells.text(event.type())))
                .toList();
    }
}
