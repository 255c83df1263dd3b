/// The turns of the order `learned`: [LearnedLine] offers a few candidates, [Features] describes
/// them, and a network chooses. The choice is only who is tried next, so every rule still applies.
@NullMarked
package io.stoker.scheduler.learned;

import org.jspecify.annotations.NullMarked;
