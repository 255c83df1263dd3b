/// Warnings at submission about keys that would have no effect.
@NullMarked
package io.stoker.control.warning;

import org.jspecify.annotations.NullMarked;
