/// A node's judgement of itself: of its GPUs from the driver and the kernel log, and of the rest
/// through the site's own commands.
@NullMarked
package io.stoker.agent.health;

import org.jspecify.annotations.NullMarked;
