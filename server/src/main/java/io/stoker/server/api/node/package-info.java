/// Nodes, GPUs and faults in the HTTP API.
@NullMarked
package io.stoker.server.api.node;

import org.jspecify.annotations.NullMarked;
