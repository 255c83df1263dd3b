/// The arithmetic of quotas, reclaim and fair shares of queues.
@NullMarked
package io.stoker.scheduler.quota;

import org.jspecify.annotations.NullMarked;
