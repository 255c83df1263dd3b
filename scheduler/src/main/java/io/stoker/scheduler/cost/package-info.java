/// What jobs would cost, when they are cheapest, and the reasons for waiting that come from it.
@NullMarked
package io.stoker.scheduler.cost;

import org.jspecify.annotations.NullMarked;
