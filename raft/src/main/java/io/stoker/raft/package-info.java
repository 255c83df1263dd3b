/// The journal over Apache Ratis: every command is on disk, and agreed upon, before it is applied.
///
/// ```
/// append(commands) -> Raft log (fsync, majority) -> JournalListener.committed -> the brain
///                          ^                              |
///      open: LogCheck, snapshot, replay          image() -> snapshot file -> old segments go
/// ```
///
/// One member is embedded in every controller; three or five speak to each other over gRPC.
///
/// All commands that wait when the shell takes its turn go into one entry, synced once. The leader
/// decodes each entry before it appends it, because an unreadable entry would stop every member. A
/// snapshot is the whole state; the last two and the log between them are kept for `JournalReplay`.
/// On opening, a torn tail is cut and reported, a damaged file that is not needed is set aside, and
/// any other damage stops the start. `Scrubber` finds damage while the state is still in memory.
///
/// `LeaderLoss` replaces a silent leader, `LeadWatch` ends a leadership without a majority or a
/// working disk, and `Proposals` learns from the log what became of an entry after a change of
/// leader.
///
/// # RatisJournal
///
/// `open` locks the directory and checks its files before Ratis reads them, and releases the lock
/// if it refuses. Only a founder without stored members starts a new group. `append` encodes the
/// batch on the caller's thread, and the single thread `journal-append` submits it, which keeps the
/// order and keeps the caller away from Ratis' locks. A batch above the cluster's feature level is
/// refused.
///
/// An append is committed, certainly not committed, or of unknown outcome; the `JournalException`
/// tells the last two apart. `leading()` is only this member's own view, so an answer that renews a
/// lease must wait for `confirmLeading()`. `close` hands leadership over unless the journal has
/// failed, and then fails the open appends.
///
/// # JournalMachine
///
/// Ratis counts entries and the listener counts commands; a snapshot records both counts. The lock
/// `handOver` makes one step of recording the progress, passing a batch to the listener and
/// advancing the counts. A snapshot asks for its image under the same lock, so the image matches
/// its entry. An entry counts as applied for Ratis once it is handed over, and Ratis' thread waits
/// only when 4,096 batches are not yet applied by the listener. A snapshot from the leader replaces
/// the listener's state, and fails all open appends.
///
/// The first failure is final: an entry that cannot be decoded or written, a batch that the
/// listener fails, a log that has lost its end, or the member's removal. The machine then stops
/// leading, fails the open appends, tells the listener once, and applies no further entry. A
/// snapshot that cannot be written is only logged, and the log keeps growing.
@NullMarked
package io.stoker.raft;

import org.jspecify.annotations.NullMarked;
