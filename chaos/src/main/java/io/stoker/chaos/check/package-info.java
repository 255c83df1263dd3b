/// The checks of a feature trial. Each watches the run and throws a violation, whose text begins
/// with its kind and a colon.
@NullMarked
package io.stoker.chaos.check;

import org.jspecify.annotations.NullMarked;
