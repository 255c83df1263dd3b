/// Limits, quotas, budgets and fair shares of queues.
@NullMarked
package io.stoker.scheduler.quota;

import org.jspecify.annotations.NullMarked;
