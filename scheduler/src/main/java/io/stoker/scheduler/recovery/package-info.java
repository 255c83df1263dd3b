/// Places for gangs that a failure interrupted. [Candidates] lists what each gang could do, rack by
/// rack, and [Reassignment] chooses for all gangs together with [Pbqp].
@NullMarked
package io.stoker.scheduler.recovery;

import org.jspecify.annotations.NullMarked;
