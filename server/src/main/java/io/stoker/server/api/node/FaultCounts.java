package io.stoker.server.api.node;

import static io.stoker.api.ApiVersion.V1;

import io.stoker.api.node.FaultSummary;
import io.stoker.model.image.FaultImage;
import io.stoker.server.history.HistoryReader.ClosedFault;
import io.stoker.server.http.TimeRange;
import io.stoker.server.view.Views;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts the faults of the state and the history.
final class FaultCounts {
    private FaultCounts() {}

    static FaultSummary of(TimeRange time, Views views) {
        // The state is read first, so a fault that leaves it meanwhile is not lost.
        List<FaultImage> ofState =
                views.faults().stream().filter(one -> one.openedAt() <= time.untilAt()).toList();
        Map<Long, ClosedFault> closed = new HashMap<>();
        views.history()
                .map(history -> history.closedFaults(time.sinceAt(), time.untilAt()))
                .orElse(List.of())
                .forEach(fault -> closed.put(fault.id(), fault));
        Set<Integer> nodes = new HashSet<>();
        int open = 0;
        for (FaultImage fault : ofState) {
            if (fault.closedAt() == 0) {
                open++;
                nodes.add(fault.nodeId());
                closed.remove(fault.id());
            } else if (fault.closedAt() >= time.sinceAt()) {
                long millis = fault.closedAt() - fault.openedAt();
                closed.put(fault.id(), new ClosedFault(fault.id(), fault.nodeId(), millis));
            }
        }
        closed.values().forEach(fault -> nodes.add(fault.nodeId()));
        long[] millis =
                closed.values().stream().mapToLong(ClosedFault::openMillis).sorted().toArray();
        return new FaultSummary(
                V1,
                "FaultSummary",
                open + millis.length,
                open,
                nodes.size(),
                seconds(millis, 0.5),
                seconds(millis, 0.95));
    }

    private static @Nullable Double seconds(long[] sortedMillis, double quantile) {
        return sortedMillis.length == 0
                ? null
                : Math.max(0, sortedMillis[(int) (sortedMillis.length * quantile)]) / 1000.0;
    }
}
