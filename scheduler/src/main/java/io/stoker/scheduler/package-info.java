/// The scheduler: what waits and what is free go in, a plan comes out. Nothing here is journalled.
///
/// ```
/// PendingQueue (Order)  demand -> shape -> jobs    best head first
///       |                                                        what is refused rests until
///   Planner.plan  -> Placer (Placement) -> FreeIndex             its realm changes
///       |            in a transaction, rolled back
///   CyclePlan = Plan + CycleReport (typed reasons)
/// ```
///
/// The caller owns queue and index and is their one writer; planning leaves both as they were. I1:
/// what is held never exceeds what a node has; `FreeIndex` checks it on every allocation.
///
/// Jobs of one shape wait in one list, and the lists' heads are in a heap. Backfilling finds the
/// shapes that could start in `Lanes`, by size and declared time. Alike nodes are grouped by free
/// GPUs, so finding a node scans no nodes. The free index is part of the state; planning borrows it
/// in a transaction, because a copy would cost more than the cycle.
///
/// A `Cycle` settles claims and promises, then passes over each realm (`RealmPass`). All passes add
/// to one `PlanDraft`. A walk picks the next job, and a `JobTrial` asks the `Rules`, the
/// `Protection` against starvation, a `TimeGuard` (backfilling) and the `Placer`. A job without
/// room may get it from `ElasticShrink`, then `Preemption`, then `Defragmentation`. `ElasticGrowth`
/// takes what is left. Looking ahead vacates `RunningJobs` in the same transaction and asks the
/// same `Placer`.
///
/// # Cycle
///
/// A cycle runs once, on its caller's thread, inside one transaction of the free index. Its order
/// is fixed: claims whose place is free, promised starts that are due, claims that fit elsewhere,
/// owners of nodes, and then each realm. Each decision occupies its place and is counted by the
/// rules at once, so later decisions of the same plan see it. Jobs stay in the queue: the cycle
/// only moves a cursor in each shape. At the end it rolls the index back and resets the cursors.
///
/// `CycleBudget` counts work in steps, not in time, and holds the one reason for which the cycle
/// ends: all jobs had their turn, a limit is reached, or the host's `CyclePause` says that a
/// request waits. The plan so far is valid in each case. An exception skips the rollback, so the
/// caller must then rebuild the queue and the index.
@NullMarked
package io.stoker.scheduler;

import org.jspecify.annotations.NullMarked;
