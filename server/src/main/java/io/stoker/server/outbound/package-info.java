/// The controller's connections to servers outside the cluster, which may need a proxy.
@NullMarked
package io.stoker.server.outbound;

import org.jspecify.annotations.NullMarked;
