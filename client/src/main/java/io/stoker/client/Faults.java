package io.stoker.client;

import io.stoker.api.node.Fault;
import io.stoker.api.node.FaultInjection;
import io.stoker.api.node.NewFault;

/// Faults of nodes and GPUs.
public final class Faults extends Resources<Fault> {
    Faults(Endpoint collection) {
        super(collection, Fault.class);
    }

    /// Breaks a simulated node or GPU.
    public Reply<FaultInjection> inject(NewFault fault) {
        return collection().send("POST", fault, FaultInjection.class);
    }

    public Reply<Fault> clear(String id) {
        return action(id, "clear");
    }
}
