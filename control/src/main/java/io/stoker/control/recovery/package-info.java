/// Finds the jobs that a failure interrupted, and turns the scheduler's choices for them into
/// commands.
@NullMarked
package io.stoker.control.recovery;

import org.jspecify.annotations.NullMarked;
