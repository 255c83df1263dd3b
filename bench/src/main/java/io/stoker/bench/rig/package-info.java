/// Real controllers, agents, load and faults that benchmarks run against.
@NullMarked
package io.stoker.bench.rig;

import org.jspecify.annotations.NullMarked;
