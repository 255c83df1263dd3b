/// The tasks of an array, taken together.
@NullMarked
package io.stoker.cli.verb.array;

import org.jspecify.annotations.NullMarked;
