/// Compares states: a hash over an image, and the first difference between two.
@NullMarked
package io.stoker.control.digest;

import org.jspecify.annotations.NullMarked;
