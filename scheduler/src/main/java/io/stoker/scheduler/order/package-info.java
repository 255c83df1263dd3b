/// Queue orders: which waiting job comes first. `OrderTable` lists them.
@NullMarked
package io.stoker.scheduler.order;

import org.jspecify.annotations.NullMarked;
