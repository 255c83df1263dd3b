/// What a trace records beyond sizes and run times: where and for whom a job could run, its wait,
/// and the stalls of its cluster.
@NullMarked
package io.stoker.simulator.recorded;

import org.jspecify.annotations.NullMarked;
