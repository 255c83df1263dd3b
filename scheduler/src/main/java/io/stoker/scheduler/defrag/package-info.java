/// Moves running gangs when enough GPUs are free for a waiting job, but not together.
@NullMarked
package io.stoker.scheduler.defrag;

import org.jspecify.annotations.NullMarked;
