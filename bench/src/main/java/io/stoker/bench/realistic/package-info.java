/// Benchmarks on an overloaded queue of unlike jobs: simulated, one backfill pass, and live.
@NullMarked
package io.stoker.bench.realistic;

import org.jspecify.annotations.NullMarked;
