package io.stoker.control.state;

import io.stoker.model.NodeLease;

/// Witnesses and planned stops by node number. The nodes' events change them.
public final class LeaseTable extends ResourceTable<Integer, NodeLease> {

    LeaseTable() {
        super(NodeLease.class, NodeLease.KIND);
    }

    @Override
    Integer key(String id) {
        return Integer.valueOf(id);
    }
}
