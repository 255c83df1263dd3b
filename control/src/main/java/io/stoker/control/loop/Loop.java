package io.stoker.control.loop;

import io.stoker.control.state.ClusterState;

/// One concern of the leader. A loop sees events and reads the state; it answers with commands to
/// propose, orders to send, or a time to be woken at. It never changes the state, and what it
/// remembers is soft: [#lead] rebuilds it.
public interface Loop {

    /// This replica leads from now on: forget, and take up the state as it is.
    void lead(long now, ClusterState state, Actions actions);

    /// Declares the events that this loop listens to. The answer must always be the same.
    void subscribe(Subscriptions on);

    /// A time that this loop or another one asked for has come. A loop that still waits for a time
    /// asks for it again.
    void wake(long now, ClusterState state, Actions actions);
}
