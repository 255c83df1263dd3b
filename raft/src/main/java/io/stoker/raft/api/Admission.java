package io.stoker.raft.api;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// What the leader gives a controller that wants to join, and what that one opens its journal with.
///
/// @param cluster which cluster this is; members of another one are never listened to
/// @param seat the id under which the newcomer takes part; a new one each time it comes with an
///   empty directory or under another address, because votes are counted by it
/// @param members who is there already, by seat
public record Admission(UUID cluster, String seat, SortedMap<String, JournalMember> members) {

    public Admission {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        if (seat.isBlank()) {
            throw new IllegalArgumentException("admission: expected a seat, found none");
        }
    }
}
