/// Turns a command and the state into events or a rejection. `StateMachine` then hands the events
/// to `Evolver`. A change of any result here changes what a journal replays to and needs a feature
/// level.
@NullMarked
package io.stoker.control.decide;

import org.jspecify.annotations.NullMarked;
