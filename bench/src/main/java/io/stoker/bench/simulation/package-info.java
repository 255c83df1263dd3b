/// Benchmarks of the simulator: speed and accuracy.
@NullMarked
package io.stoker.bench.simulation;

import org.jspecify.annotations.NullMarked;
