/// Turns a command and the state into events or a rejection. `StateMachine` then hands the events
/// to `Evolver`. A change of any result here changes what a journal replays to and needs a feature
/// level.
///
/// # StateMachine
///
/// `apply` takes only the index after the last applied one. It moves the state's time forward to
/// the command's, decides, and applies the events. It then applies their consequences in the same
/// step: for node tests, worker replacements, arrays, dependencies and claims, and the removal of
/// surplus ended jobs. So no other command sees a state between an event and its consequences. A
/// plan is applied in parts: starts, then resizes with shrinks first, then claims with their
/// evictions. Each part is checked against the state that the earlier parts left.
///
/// A rejected command counts as applied too. An exception becomes `Invariant.CommandFailure`; the
/// index then stays, but events that were applied already are not undone. The caller must discard
/// that state, restore the one before the command, and call `skip`, which advances only the index
/// and the time.
@NullMarked
package io.stoker.control.decide;

import org.jspecify.annotations.NullMarked;
