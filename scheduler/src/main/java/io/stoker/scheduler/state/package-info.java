/// `SchedulerState` holds all indexes that a cycle reads; `Policies` resolves the names in a
/// policy.
@NullMarked
package io.stoker.scheduler.state;

import org.jspecify.annotations.NullMarked;
