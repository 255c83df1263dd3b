/// Decisions about prices.
@NullMarked
package io.stoker.control.cost;

import org.jspecify.annotations.NullMarked;
