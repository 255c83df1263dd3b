/// The history database: ended jobs, attempts, faults and sums of usage, in SQLite or PostgreSQL.
///
/// ```
/// brain's thread: Recorder --> Backlog --> HistoryWriter --> Tables      readers: HistoryReader
/// ```
///
/// Each transaction also stores the journal index that it reaches, so a replay or another leader
/// writes nothing twice. Nothing here is on the path of a job.
@NullMarked
package io.stoker.server.history;

import org.jspecify.annotations.NullMarked;
