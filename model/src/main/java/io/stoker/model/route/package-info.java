/// What a service lets through the gateway.
@NullMarked
package io.stoker.model.route;

import org.jspecify.annotations.NullMarked;
