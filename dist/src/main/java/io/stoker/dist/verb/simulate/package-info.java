/// Verbs that run the simulator or fault trials in their own process.
@NullMarked
package io.stoker.dist.verb.simulate;

import org.jspecify.annotations.NullMarked;
