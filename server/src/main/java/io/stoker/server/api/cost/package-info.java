/// Routes of prices.
@NullMarked
package io.stoker.server.api.cost;

import org.jspecify.annotations.NullMarked;
