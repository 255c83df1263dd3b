/// The socket and the file behind an agent's witnesses. The decisions are in `agent.core`.
@NullMarked
package io.stoker.agent.witness;

import org.jspecify.annotations.NullMarked;
