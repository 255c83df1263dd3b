/// Prices and costs.
@NullMarked
package io.stoker.api.cost;

import org.jspecify.annotations.NullMarked;
