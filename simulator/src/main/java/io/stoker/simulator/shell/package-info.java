/// The simulated shell: what the live shell does to the world, done to a made-up one in virtual
/// time.
///
/// # SimulatedCluster
///
/// The cluster has two queues. The event queue holds what is due at a virtual time, each as one
/// number whose top four bits name its owner. The inbox holds inputs for the brain at the present
/// time. A step takes one event, moves the clock to it, and steps the brain until the inbox is
/// empty. Effects only add to these queues, so the brain is never called from within its own step.
/// A proposal commits at once, or after the world's commit delay, and is never lost.
///
/// A run ends at its horizon, or when all jobs have arrived and ended and no service is active. If
/// jobs are left and no worker will end, `QuietRun` decides how long the run waits for a change.
/// The cluster steps `Brain` without `ControllerCore`, so it does not survive a failed command or
/// cycle: the exception reaches the caller, as does the refusal of a simulated node or fault.
@NullMarked
package io.stoker.simulator.shell;

import org.jspecify.annotations.NullMarked;
