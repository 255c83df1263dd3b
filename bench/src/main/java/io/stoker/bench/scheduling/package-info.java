/// Benchmarks of the scheduler alone.
@NullMarked
package io.stoker.bench.scheduling;

import org.jspecify.annotations.NullMarked;
