/// What every file that people write is read with: a [Tree] of values with their places, [Fields]
/// to read it by name and type, [Quantities] for durations, sizes and times, and [Suggestions] for
/// misspelled words. No clock and no I/O.
@NullMarked
package io.stoker.spec.document;

import org.jspecify.annotations.NullMarked;
