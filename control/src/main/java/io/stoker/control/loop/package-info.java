/// What the leader does on its own. A loop subscribes to events, reads the state, and answers with
/// commands, orders or a wake-up time.
@NullMarked
package io.stoker.control.loop;

import org.jspecify.annotations.NullMarked;
