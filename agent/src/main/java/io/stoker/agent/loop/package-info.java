/// Keeps the agent's loop from blocking, and measures its stalls.
@NullMarked
package io.stoker.agent.loop;

import org.jspecify.annotations.NullMarked;
