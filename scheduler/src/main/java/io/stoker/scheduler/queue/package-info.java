/// Waiting jobs, grouped by shape so that a cycle costs by shapes and not by jobs, and the turns
/// that queues take.
@NullMarked
package io.stoker.scheduler.queue;

import org.jspecify.annotations.NullMarked;
