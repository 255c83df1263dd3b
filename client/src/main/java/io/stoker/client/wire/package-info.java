/// HTTP calls to the controllers of one cluster: failover, retries and errors in [ServerClient],
/// and the connection itself behind [Transport].
@NullMarked
package io.stoker.client.wire;

import org.jspecify.annotations.NullMarked;
