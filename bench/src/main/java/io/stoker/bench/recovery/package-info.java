/// Benchmarks of failover, restart and recovery.
@NullMarked
package io.stoker.bench.recovery;

import org.jspecify.annotations.NullMarked;
