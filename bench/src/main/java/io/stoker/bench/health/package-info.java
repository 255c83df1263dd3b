/// Benchmarks of failure prediction.
@NullMarked
package io.stoker.bench.health;

import org.jspecify.annotations.NullMarked;
