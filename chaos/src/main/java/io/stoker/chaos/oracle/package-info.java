/// The manual's scheduling rules, written a second time: slowly, without indexes, and without the
/// scheduler's code. Everything is recounted from the jobs and nodes of the state.
@NullMarked
package io.stoker.chaos.oracle;

import org.jspecify.annotations.NullMarked;
