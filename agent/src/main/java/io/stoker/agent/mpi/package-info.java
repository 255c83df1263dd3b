/// The server through which the ranks of an MPI step find each other: one process for each step and
/// worker, as the job's user. It runs with this module alone on its class path, so this package
/// uses nothing but the JDK.
///
/// `MpiServer` serves its worker's ranks through `PmixService` and `PmiService`. It has a
/// `PeerLink` to the first worker's server, whose `Coordinator` completes fences and decides when
/// the step has failed. The agent and the tasks reach it through `StepFiles`.
@NullMarked
package io.stoker.agent.mpi;

import org.jspecify.annotations.NullMarked;
