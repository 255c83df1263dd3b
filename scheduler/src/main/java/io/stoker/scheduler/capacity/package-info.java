/// Free capacity by node class, domain and power budget. `FreeIndex` follows every allocation,
/// finds a node without a scan, and offers the transactions in which a cycle plans.
///
/// # FreeIndex
///
/// A node is open, closed or suspended. Closing a node or marking a GPU as faulty keeps new work
/// away and leaves what is held. Committed events use `allocate` and `release`, which check for
/// room and throw on a violation. Searches use `take`, `occupy` and `vacate`, which check nothing,
/// so their callers must know that the place is free or held.
///
/// The undo log records allocations and the gangs' rules about neighbours. It does not record
/// changes of nodes or power budgets, or `withhold`, so these belong outside a transaction. Every
/// `mark` needs one `rollback` or `commit`: while a mark is open, the log keeps growing. `version`
/// grows when a realm may have more room, as after `release` but not after `vacate`. Refused jobs
/// are tried again when it grows, so any new way to gain room must raise it, if need be with
/// `stir`.
@NullMarked
package io.stoker.scheduler.capacity;

import org.jspecify.annotations.NullMarked;
