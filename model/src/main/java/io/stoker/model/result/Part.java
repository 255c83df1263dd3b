package io.stoker.model.result;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.function.IntPredicate;

/// What a run has written on one disk.
///
/// @param run the run whose folder it is; a run that resumes begins with the earlier one's parts
/// @param ranks whose files it holds, ascending
/// @param superseded whether a later attempt has taken its files over
/// @param places the disks that have it; at `id.origin` as the job left it, elsewhere as a copy
/// @param gone why it lost its last place; empty while it has one
@RecordBuilder
public record Part(
        Id id,
        int run,
        List<Integer> ranks,
        boolean superseded,
        Seal seal,
        List<Place> places,
        String gone) {

    /// Unique within one job.
    ///
    /// @param attempt the last that has used the folder
    public record Id(int attempt, Place origin) {}

    /// The summary of a manifest.
    ///
    /// @param digest SHA-256 of the manifest, in hexadecimal
    public record Seal(String digest, long files, long bytes) {
        public static final Seal NONE = new Seal("", 0, 0);
    }

    public Part {
        ranks = ranks.stream().distinct().sorted().toList();
        places = List.copyOf(places);
    }

    public boolean isSealed() {
        return !seal.digest().isEmpty();
    }

    /// @param isUp tests a node's number
    public boolean isReadable(IntPredicate isUp) {
        return places.stream().anyMatch(one -> !one.isNodeDisk() || isUp.test(one.nodeId()));
    }

    /// {@return whether its result would lose it without this node}
    ///
    /// @param stays tests the number of another node
    public boolean dependsOn(int nodeId, IntPredicate stays) {
        return !superseded
                && places.contains(new Place(nodeId, ""))
                && !isReadable(other -> other != nodeId && stays.test(other));
    }

    /// {@return whether its folder on this disk is still the one that the job wrote into}
    public boolean isOriginalAt(Place disk) {
        return id.origin().isSameDisk(disk) && places.contains(id.origin());
    }

    public Part withSuperseded(boolean value) {
        return PartBuilder.builder(this).superseded(value).build();
    }

    public Part withPlaces(List<Place> value, String whyGone) {
        return PartBuilder.builder(this).places(value).gone(value.isEmpty() ? whyGone : "").build();
    }
}
