/// The bytes of prices and costs.
@NullMarked
package io.stoker.protocol.cost;

import org.jspecify.annotations.NullMarked;
