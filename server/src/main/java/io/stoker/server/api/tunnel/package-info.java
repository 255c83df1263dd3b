/// Routes that connect a client to a worker.
@NullMarked
package io.stoker.server.api.tunnel;

import org.jspecify.annotations.NullMarked;
