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
///
/// # Brain
///
/// A brain starts as a follower, and `Input.Lead` and `Input.Follow` switch its role. In both roles
/// it applies every committed command and publishes the events. A follower answers requests with
/// `NotLeader`, runs no loop, and drops heartbeats and most other soft inputs. A leader's loops see
/// a command's events only after the whole command is applied, and the answer to the request is the
/// step's last effect.
///
/// `Input.Wake` runs all loops in the order of the list `loops`. The brain keeps only the earliest
/// wake-up time, so a loop that waits for a later one must ask again at each wake-up. The brain
/// catches no exception. After one, its state may be half changed, so the host must stop or make a
/// new brain, as `ControllerCore` does.
@NullMarked
package io.stoker.control;

import org.jspecify.annotations.NullMarked;
