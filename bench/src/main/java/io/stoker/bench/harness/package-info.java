/// What every benchmark implements and returns.
@NullMarked
package io.stoker.bench.harness;

import org.jspecify.annotations.NullMarked;
