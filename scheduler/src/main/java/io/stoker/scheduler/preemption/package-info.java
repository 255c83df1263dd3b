/// Finds the cheapest set of running gangs to stop so that a waiting gang fits.
@NullMarked
package io.stoker.scheduler.preemption;

import org.jspecify.annotations.NullMarked;
