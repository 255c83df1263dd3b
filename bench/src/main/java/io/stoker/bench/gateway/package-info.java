/// Measures the gateway: as a real process beside nginx, and its balancer on a recorded trace.
@NullMarked
package io.stoker.bench.gateway;

import org.jspecify.annotations.NullMarked;
