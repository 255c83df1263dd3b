/// The fleet of real agents: one gRPC stream each, with their heartbeats, logs and checkpoint
/// copies.
@NullMarked
package io.stoker.server.agents;

import org.jspecify.annotations.NullMarked;
