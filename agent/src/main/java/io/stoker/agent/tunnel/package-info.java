/// What clients do in a worker through the controller: commands, standard input and ports.
///
/// The controller has checked the caller. Each tunnel is a gRPC call of its own that the agent
/// opens, so nodes listen on no further port.
@NullMarked
package io.stoker.agent.tunnel;

import org.jspecify.annotations.NullMarked;
