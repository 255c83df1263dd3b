/// Waiting jobs and running gangs as the scheduler sees them.
@NullMarked
package io.stoker.scheduler.job;

import org.jspecify.annotations.NullMarked;
