/// Helpers that every module with I/O shares. Unlike the rest of `model`, this package is internal,
/// and the deterministic core must not use it.
@NullMarked
package io.stoker.model.edge;

import org.jspecify.annotations.NullMarked;
