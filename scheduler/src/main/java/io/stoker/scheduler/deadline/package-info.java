/// Finds a start that is certain to meet a deadline. `decide` calls `PromiseSearch`, so a change of
/// its results changes what a journal replays to and needs a feature level.
@NullMarked
package io.stoker.scheduler.deadline;

import org.jspecify.annotations.NullMarked;
