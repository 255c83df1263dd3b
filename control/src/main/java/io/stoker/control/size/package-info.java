/// Right-sizing. A [UseProfile] turns measured use into a [Recommendation], and [RightSizeLoop]
/// applies it to the next attempt of jobs that opted in, and raises requests after out-of-memory.
@NullMarked
package io.stoker.control.size;

import org.jspecify.annotations.NullMarked;
