/// Reads from the indexes why a job waits or got its place. Nothing here changes a plan.
@NullMarked
package io.stoker.scheduler.explain;

import org.jspecify.annotations.NullMarked;
