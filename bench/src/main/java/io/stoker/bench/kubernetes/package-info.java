/// Stoker as the scheduler of a real control plane with fake nodes.
@NullMarked
package io.stoker.bench.kubernetes;

import org.jspecify.annotations.NullMarked;
