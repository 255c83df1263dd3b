package io.stoker.chaos;

import io.stoker.control.replica.AgentProtocol;
import io.stoker.model.NodeImage;
import io.stoker.model.health.NodeCheck;
import io.stoker.model.reason.DrainSource;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Reports a node's disk with each heartbeat of one stream, and checks that the leader drains a
/// full node and returns it once there is room.
final class DiskReports {
    private static final int MAX_IGNORED = 5;

    private final BooleanSupplier full;
    private boolean wasFull;
    private long lastIndex;
    private int ignored;

    DiskReports(BooleanSupplier full) {
        this.full = full;
    }

    void heartbeat(Replica leader, AgentProtocol protocol, NodeImage node) {
        boolean isFull = full.getAsBoolean();
        boolean obeyed =
                isFull ? node.drained() : !node.drainSource().equals(DrainSource.DISK_FULL);
        long index = leader.state().appliedIndex();
        if (obeyed || isFull != wasFull) {
            ignored = 0;
        } else if (index > lastIndex && leader.leading()) { // A stalled journal is excused.
            ignored++;
        }
        wasFull = isFull;
        lastIndex = index;
        Violation.require(
                ignored <= MAX_IGNORED,
                "disks: the drain of node %d has not followed its disk for %d heartbeats",
                node.id(),
                ignored);
        protocol.checked(
                leader.state().lastAt(),
                new NodeCheck(isFull ? NodeCheck.DISK_FULL : "", true, true, List.of()));
    }
}
