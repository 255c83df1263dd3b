/// Job descriptions of other systems, read as job files of our own. What differs or has no place
/// here is told with its line; nothing is dropped in silence.
@NullMarked
package io.stoker.spec.foreign;

import org.jspecify.annotations.NullMarked;
