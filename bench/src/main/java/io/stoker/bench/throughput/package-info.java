/// Benchmarks of submissions, the journal, agents and checkpoints.
@NullMarked
package io.stoker.bench.throughput;

import org.jspecify.annotations.NullMarked;
