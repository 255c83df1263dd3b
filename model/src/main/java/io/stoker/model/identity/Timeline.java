package io.stoker.model.identity;

/// The part of the journal that follows one start of a controller, or a restore.
///
/// A new cluster, a backup and an older copy of the journal all hand out numbers of jobs and
/// attempts again. They do so in a new timeline, by which a node finds out which of its files no
/// longer belong to these numbers.
///
/// @param number its position in this journal, from 1
/// @param id unique among all journals
/// @param start the first numbers that it hands out
public record Timeline(long number, long id, Fork start) implements Resource {
    /// The kind of its subject.
    public static final String KIND = "timeline";

    /// How many of the newest timelines the state keeps.
    public static final int MAX_KEPT = 1_000;

    /// How many job numbers and epochs a restore skips. The old cluster may have used some, and
    /// jobs are submitted before the nodes are back to report them.
    public static final long RESTORE_SKIP = 1_000_000;

    /// The first job number and epoch that mean something else after a fork of the journal.
    public record Fork(long jobId, long epoch) {
        /// Every number keeps its meaning.
        public static final Fork NONE = new Fork(Long.MAX_VALUE, Long.MAX_VALUE);

        /// No number keeps its meaning.
        public static final Fork ALL = new Fork(1, 1);

        /// {@return whether an attempt lies beyond the fork}
        public boolean excludes(long job, long attemptEpoch) {
            return job >= jobId || attemptEpoch >= epoch;
        }

        /// {@return the fork that excludes what either of the two does}
        public Fork earliest(Fork other) {
            return new Fork(Math.min(jobId, other.jobId), Math.min(epoch, other.epoch));
        }
    }

    @Override
    public Subject subject() {
        return Subject.of(KIND, number);
    }
}
