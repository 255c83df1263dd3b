/// The tasks of an array, taken together.
@NullMarked
package io.stoker.api.array;

import org.jspecify.annotations.NullMarked;
