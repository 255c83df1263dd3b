/// Autoscaling of a service's replicas. [ScaleLoop] adds up the gateways' reports in a
/// [MeasuredLoad], and [ReactiveRule] turns that load into a number of replicas. [PredictiveRule]
/// puts a floor under it, from the history that [LoadBins] records.
@NullMarked
package io.stoker.control.scale;

import org.jspecify.annotations.NullMarked;
