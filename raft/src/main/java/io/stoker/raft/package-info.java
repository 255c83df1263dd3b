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
@NullMarked
package io.stoker.raft;

import org.jspecify.annotations.NullMarked;
