/// What the gateway itself asks of model servers.
@NullMarked
package io.stoker.gateway.engine;

import org.jspecify.annotations.NullMarked;
