/// Free capacity by node class, domain and power budget. `FreeIndex` follows every allocation,
/// finds a node without a scan, and offers the transactions in which a cycle plans.
@NullMarked
package io.stoker.scheduler.capacity;

import org.jspecify.annotations.NullMarked;
