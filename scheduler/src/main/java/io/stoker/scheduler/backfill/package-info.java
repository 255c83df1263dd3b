/// Backfilling: which jobs may pass one that waits, without delaying it.
@NullMarked
package io.stoker.scheduler.backfill;

import org.jspecify.annotations.NullMarked;
