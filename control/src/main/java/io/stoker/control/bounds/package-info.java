/// The state's limits, and the assertions that guard it.
@NullMarked
package io.stoker.control.bounds;

import org.jspecify.annotations.NullMarked;
