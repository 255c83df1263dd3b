package io.stoker.raft;

import java.util.ArrayDeque;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/// Times this member's writes from samples of its log's indices, and compares them with its
/// followers' writes. One thread samples; any thread may read [#longestMillis].
final class DiskWatch {

    /// A leader commits nothing that its own disk lacks, so the cluster waits this long too.
    private static final long HAND_OVER_MILLIS = 2_000;

    /// An entry may wait for the sync before its own, so equal disks differ by a factor of two.
    private static final int SLOWER_BY = 4;

    private static final long KEPT_MILLIS = 60_000;
    private static final int MAX_WRITES = 1_000;

    /// @param written the last entry on its disk
    record Follower(RaftPeerId id, long written) {}

    /// The entries that were appended between two samples.
    private static final class Write {
        final long index;
        final long earliestAt;
        final long latestAt;
        @Nullable RaftPeerId firstFollower;
        long followerMillis;

        Write(long index, long earliestAt, long latestAt) {
            this.index = index;
            this.earliestAt = earliestAt;
            this.latestAt = latestAt;
        }
    }

    private record Wait(long millis, long at) {}

    private final ArrayDeque<Write> pending = new ArrayDeque<>();

    /// Waits that no later one has reached, so the first is the longest.
    private final ArrayDeque<Wait> peaks = new ArrayDeque<>();

    private long sampledAt;
    private volatile long longestMillis;

    DiskWatch(long now) {
        sampledAt = now;
    }

    /// @param appended the last entry of the log
    /// @param flushed the last entry on the disk
    void sample(long now, long appended, long flushed, Optional<Follower> furthest) {
        pending.removeIf(write -> write.index <= flushed || write.index > appended);
        long known = pending.isEmpty() ? flushed : pending.getLast().index;
        if (appended > known && pending.size() < MAX_WRITES) {
            pending.add(new Write(appended, sampledAt, now));
        }
        sampledAt = now;
        furthest.ifPresent(this::noteWritten);
        long waiting = waitingMillis();
        peaks.removeIf(peak -> peak.millis() <= waiting || now - peak.at() > KEPT_MILLIS);
        peaks.add(new Wait(waiting, now));
        longestMillis = peaks.getFirst().millis();
    }

    private void noteWritten(Follower follower) {
        for (Write write : pending) {
            if (write.firstFollower == null && write.index <= follower.written()) {
                write.firstFollower = follower.id();
                write.followerMillis = sampledAt - write.earliestAt;
            }
        }
    }

    /// {@return how long the oldest entry that the disk lacks has waited}
    long waitingMillis() {
        return pending.isEmpty() ? 0 : sampledAt - pending.getFirst().latestAt;
    }

    /// {@return the longest wait of the last minute, finished or not}
    long longestMillis() {
        return longestMillis;
    }

    /// {@return a follower that should lead instead} Among equally slow disks, an election would
    /// only add to the delay.
    Optional<RaftPeerId> muchFasterFollower() {
        return Optional.ofNullable(pending.peek())
                .filter(write ->
                        waitingMillis()
                                > Math.max(HAND_OVER_MILLIS, SLOWER_BY * write.followerMillis))
                .map(write -> write.firstFollower);
    }
}
