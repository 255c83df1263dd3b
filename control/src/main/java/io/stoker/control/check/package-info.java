/// The invariants that tests and trials check after every step.
@NullMarked
package io.stoker.control.check;

import org.jspecify.annotations.NullMarked;
