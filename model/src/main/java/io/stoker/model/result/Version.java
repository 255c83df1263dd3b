package io.stoker.model.result;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.function.IntPredicate;

/// One version of a [NamedResult]: a tree of files that never changes, with copies of its own.
///
/// @param seal `NONE` until its first copy exists
/// @param places nodes' own disks, and the store
/// @param problem why it lacks a copy; empty if nothing has failed
@RecordBuilder
public record Version(
        int number,
        long savedAt,
        Provenance from,
        State state,
        Part.Seal seal,
        List<Place> places,
        String problem) {

    public enum State {
        /// Its first copy is being made.
        SAVING,
        READY,
        /// It could not be saved, or has lost its last copy.
        FAILED,
        /// Nobody sees it, and its copies are being removed.
        DELETED
    }

    public Version {
        places = List.copyOf(places);
    }

    public boolean isFailed() {
        return state == State.FAILED;
    }

    /// {@return what it adds to its queue's storage}
    public long storedBytes() {
        return state == State.READY ? seal.bytes() : 0;
    }

    /// @param isUp tests a node's number
    public boolean isReadable(IntPredicate isUp) {
        return places.stream().anyMatch(one -> one.isStore() || isUp.test(one.nodeId()));
    }

    /// {@return whether it would be lost without this node}
    ///
    /// @param stays tests the number of another node
    public boolean dependsOn(int nodeId, IntPredicate stays) {
        return state == State.READY
                && places.contains(new Place(nodeId, ""))
                && !isReadable(other -> other != nodeId && stays.test(other));
    }
}
