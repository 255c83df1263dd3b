/// Kubernetes as a fleet. [io.stoker.kubernetes.Reconciler] is a step function without I/O: it
/// compares pods and nodes with the brain's state, and answers with commands and API calls.
@NullMarked
package io.stoker.kubernetes;

import org.jspecify.annotations.NullMarked;
