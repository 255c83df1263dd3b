/// The order `learned` beside the hand-written orders that know as much, and the time of its
/// choices.
@NullMarked
package io.stoker.bench.learned;

import org.jspecify.annotations.NullMarked;
