/// What the leader does on its own. A loop subscribes to events, reads the state, and answers with
/// commands, orders or a wake-up time.
///
/// # LeaseLoop
///
/// The loop only proposes changes of a node's state, and proposes them again at each check until
/// they are committed. Silence for `suspectAfterMillis` gives `SuspectNode`, and a heartbeat then
/// gives `ClearSuspicion`. While the lease lasts, gangs that retry single workers can already drop
/// the silent node's workers, but only if the leader hears another member of the gang. At the end
/// of the lease, a node without witnesses gets `LoseNode`. A node with witnesses is suspected
/// first, and its witnesses are asked only after any announced stop has run out.
///
/// `LoseNode` names the node's incarnation, so it does nothing if the node has registered again
/// since. Heartbeats of a lost node are ignored: the node must register again. A check that is late
/// by more than half of `suspectAfterMillis` counts as a pause of the leader, and proposes nothing.
///
/// # DispatchLoop
///
/// The replicated state of a worker says which order is open: a start for `ORDERED`, a stop for
/// `STOPPING`. An order counts as answered once the worker has left that state or holds nothing.
/// The loop repeats open starts and stops every `repeatOrderMillis`. A new leader, and a node that
/// connects, rebuild them from the state, so a shell may drop orders when a stream or a leadership
/// ends. Gang changes, requests to save and stop times have no timer; a node gets them again when
/// it connects.
///
/// The loop never frees a worker's GPUs, because only the node knows whether the program runs. It
/// replaces an overdue start with a stop, and proposes a drain for an overdue stop. The time until
/// then is counted in repeats, so a pause of the leader does not count. The `StopGate` may hold a
/// stop back, and its owner then sends it with `stopNow`.
@NullMarked
package io.stoker.control.loop;

import org.jspecify.annotations.NullMarked;
