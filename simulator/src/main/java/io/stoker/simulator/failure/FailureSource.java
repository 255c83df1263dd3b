package io.stoker.simulator.failure;

import java.util.List;

/// The failures of one run. Whoever asks keeps one timer a node and one a group, whatever can break
/// there. Times are epoch milliseconds.
public interface FailureSource {

    /// When something that never happens happens.
    long NEVER = Long.MAX_VALUE;

    /// {@return when something next happens to a node, after `now`, or [#NEVER]}. Asked when the
    /// run begins, when the node is back, and after each failure that left it up.
    long nextAt(int node, long now);

    /// {@return what happens to the node now, at the time that [#nextAt] gave}
    Failure strike(int node, long now);

    /// {@return how long something of this node takes to mend, drawn like its failures, ms; 0 when
    /// nobody can tell}
    default long repairMillis(int node) {
        return 0;
    }

    /// {@return what the node's telemetry shows of things to come, or seems to}
    default List<Precursor> precursors(int node, long now) {
        return List.of();
    }

    /// {@return what a health detector on the node has to go by; looking changes nothing}
    default List<Precursor> symptoms(int node, long now) {
        return precursors(node, now);
    }

    /// {@return how many groups of nodes can be struck together}
    default int groups() {
        return 0;
    }

    /// {@return the nodes of a group}
    default int[] members(int group) {
        throw new IndexOutOfBoundsException(group);
    }

    /// {@return when a whole group is next struck, after `now`, or [#NEVER]}
    default long nextGroupAt(int group, long now) {
        return NEVER;
    }

    /// {@return what happens to each of the group's nodes now}
    default Failure strikeGroup(int group, long now) {
        throw new IndexOutOfBoundsException(group);
    }
}
