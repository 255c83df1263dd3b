/// Places one gang whole or not at all, within its topology rules and the power budgets. `decide`
/// calls `EmptyCluster`, so a change of its results changes what a journal replays to and needs a
/// feature level.
@NullMarked
package io.stoker.scheduler.placement;

import org.jspecify.annotations.NullMarked;
