package io.stoker.control.state;

import io.stoker.model.Decommission;
import io.stoker.model.DecommissionEvent;

/// Decommissioned nodes by name.
public final class DecommissionTable extends ResourceTable<String, Decommission> {
    DecommissionTable() {
        super(Decommission.class, Decommission.KIND);
    }

    @Override
    String key(String id) {
        return id;
    }

    void evolve(ClusterState state, DecommissionEvent event) {
        switch (event) {
            case DecommissionEvent.DecommissionStarted e -> store(state, e.decommission());
            case DecommissionEvent.DecommissionCancelled e -> remove(e.node());
        }
    }
}
