package io.stoker.control.health;

import io.stoker.model.health.NodeFaults;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The nodes that were repaired in the last two days, within which a quarter of StepFun's faults
/// came. It follows from the replicated fault history alone, so a new leader finds the same nodes.
public final class Probation {
    private static final long MILLIS = 2 * RiskModel.DAY_MILLIS;

    private record Entry(long untilAt, int nodeId) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            return untilAt == other.untilAt
                    ? Integer.compare(nodeId, other.nodeId)
                    : Long.compare(untilAt, other.untilAt);
        }
    }

    private final Map<Integer, Entry> byNode = new TreeMap<>();
    private final TreeSet<Entry> byEnd = new TreeSet<>();

    Probation() {}

    /// {@return when the probation after the last repair ends; 0 if there is none now}
    public static long untilAt(long now, NodeFaults history) {
        long repairedAt =
                history.recent().stream().mapToLong(NodeFaults.Entry::repairedAt).max().orElse(0);
        return repairedAt != 0 && now < repairedAt + MILLIS ? repairedAt + MILLIS : 0;
    }

    /// @param untilAt 0 ends the node's probation
    /// @return whether that is a change
    boolean set(int nodeId, long untilAt) {
        Entry before = byNode.remove(nodeId);
        if (before != null) {
            byEnd.remove(before);
        }
        if (untilAt != 0) {
            var entry = new Entry(untilAt, nodeId);
            byNode.put(nodeId, entry);
            byEnd.add(entry);
        }
        return untilAt != (before == null ? 0 : before.untilAt());
    }

    long nextEndAt() {
        return byEnd.isEmpty() ? Long.MAX_VALUE : byEnd.getFirst().untilAt();
    }

    int nextToEnd() {
        return byEnd.getFirst().nodeId();
    }

    Stream<Integer> newestFirst() {
        return byEnd.descendingSet().stream().map(Entry::nodeId);
    }
}
