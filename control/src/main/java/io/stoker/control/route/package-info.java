/// How requests reach the replicas of one service: balancing, circuit breakers, retries, rate
/// limits and the wait queue. `ServiceRouter` is the entry point. It has no clock, so that the
/// gateway and the simulator run the same code.
@NullMarked
package io.stoker.control.route;

import org.jspecify.annotations.NullMarked;
