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
/// A `Cycle` settles claims and promises, then passes over each realm (`RealmPass`). A walk picks
/// the next job, and a `JobTrial` asks the `Rules`, the `Protection` against starvation, a
/// `TimeGuard` (backfilling) and the `Placer`. A job without room may get it from `ElasticShrink`,
/// then `Preemption`, then `Defragmentation`. `ElasticGrowth` takes what is left. Looking ahead
/// vacates `RunningJobs` in the same transaction and asks the same `Placer`.
@NullMarked
package io.stoker.scheduler;

import org.jspecify.annotations.NullMarked;
