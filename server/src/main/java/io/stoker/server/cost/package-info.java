/// Costs as readers see them: computed from the views, never on the brain's thread.
@NullMarked
package io.stoker.server.cost;

import org.jspecify.annotations.NullMarked;
