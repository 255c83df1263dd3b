/// Prices, and the sizes that would cost less, in the HTTP API.
@NullMarked
package io.stoker.server.api.cost;

import org.jspecify.annotations.NullMarked;
