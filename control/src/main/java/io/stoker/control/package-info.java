/// The brain: one step function from inputs to effects, the same in production and in simulation.
///
/// ```
/// Input -> Brain -> StateMachine (Decider -> Event -> ClusterState)
///            |              |
///            +--- loops <---+   scheduling, dispatch, leases, timers, generator
///            |
///            v
///          Effect
/// ```
///
/// One thread at a time calls [Brain#step]. Nothing here holds a thread, socket, file, clock or
/// random source.
///
/// Idempotency keys, task ids and retries are part of the state, so they survive a restart.
/// `Advisor` and `ForecastRun` work on a fork of the state: a remedy that `why` suggests has been
/// tried there.
@NullMarked
package io.stoker.control;

import org.jspecify.annotations.NullMarked;
