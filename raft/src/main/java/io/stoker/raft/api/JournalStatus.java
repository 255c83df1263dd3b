package io.stoker.raft.api;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// Who belongs to the journal and how far each one is, as one member sees it now.
///
/// @param cluster which cluster this is
/// @param self name of the member that was asked
/// @param term Raft's current term
/// @param leader who leads, empty while nobody does
/// @param members all of them, by name
public record JournalStatus(
        UUID cluster, String self, long term, Optional<String> leader, List<Seen> members) {

    public JournalStatus {
        members = List.copyOf(members);
    }

    /// One member.
    ///
    /// @param committed number of the last entry it is known to know as committed
    /// @param behind how many entries it lacks of what the member that was asked knows as committed
    /// @param silentMillis since when the leader has heard nothing of it; empty for the leader
    ///   itself, and when a follower was asked
    public record Seen(
            JournalMember member, long committed, long behind, OptionalLong silentMillis) {}

    /// {@return how many members may fail while the others go on}
    public int tolerated() {
        return (members.size() - 1) / 2;
    }
}
