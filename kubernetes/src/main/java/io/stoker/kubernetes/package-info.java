/// Kubernetes as a fleet. [io.stoker.kubernetes.Reconciler] is a step function without I/O: it
/// compares pods and nodes with the brain's state, and answers with commands and API calls.
///
/// `GangStep` handles a gang that waits, `Binder` one that is placed, and `RunningGangs` one that
/// runs; see [io.stoker.kubernetes.gang.GangPhase]. They call a `BindingMode` wherever it matters
/// whether a kube-scheduler takes part.
@NullMarked
package io.stoker.kubernetes;

import org.jspecify.annotations.NullMarked;
