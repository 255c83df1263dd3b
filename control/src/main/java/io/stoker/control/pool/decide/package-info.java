/// Decisions about node pools: which commands are refused, and the events of the others.
@NullMarked
package io.stoker.control.pool.decide;

import org.jspecify.annotations.NullMarked;
