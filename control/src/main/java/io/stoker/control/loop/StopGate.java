package io.stoker.control.loop;

import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Worker;

/// Delays the order to stop a worker.
public interface StopGate {
    /// {@return whether the order must wait} The gate calls [DispatchLoop#stopNow] when it no
    /// longer does.
    boolean holds(long now, Worker worker, ClusterState state, Actions actions);
}
