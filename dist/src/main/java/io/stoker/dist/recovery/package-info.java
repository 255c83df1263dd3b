/// Small real jobs that count, and somebody who kills their processes: to watch recovery in the
/// demo and to measure it in benchmarks.
@NullMarked
package io.stoker.dist.recovery;

import org.jspecify.annotations.NullMarked;
