/// Forecasts of a service's load. A [Forecaster] runs several [LoadModel]s over the past, replays
/// the autoscaler with and without each as a floor, and offers the floor that helped most.
@NullMarked
package io.stoker.control.predict;

import org.jspecify.annotations.NullMarked;
