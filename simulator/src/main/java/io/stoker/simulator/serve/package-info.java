/// Inference services under recorded load. [Serving] stands in for the agents' probes and for one
/// gateway per service; replicas, scaling and preemption are the brain's. [RequestTraffic] sends
/// single requests through the gateway's router, and [RateTraffic] treats a rate as a flow.
@NullMarked
package io.stoker.simulator.serve;

import org.jspecify.annotations.NullMarked;
