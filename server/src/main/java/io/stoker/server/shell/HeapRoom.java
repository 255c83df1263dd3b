package io.stoker.server.shell;

import io.stoker.control.state.ClusterState;
import io.stoker.model.Command;
import io.stoker.model.JobSpec;
import io.stoker.server.port.Controller.OverloadedException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;
import java.util.function.LongSupplier;

/// Whether the heap has room for more jobs. An accepted job is in the journal, so a controller that
/// took too many would run out of memory again at each start. Half of the heap stays free for what
/// running jobs add, for snapshots and for forecasts. One thread at a time.
final class HeapRoom {

    private static final long LOOK_MILLIS = 50;
    private static final long COLLECT_MILLIS = 60_000;

    private final long heapBytes;
    private final LongSupplier liveBytes;
    private final Runnable collect;
    private long lookAt;
    private long collectAt;
    private boolean full;
    private HeapShares shares;

    /// @param liveBytes what the last collection of all garbage left
    /// @param collect makes another one
    HeapRoom(long heapBytes, LongSupplier liveBytes, Runnable collect) {
        this.heapBytes = heapBytes;
        this.liveBytes = liveBytes;
        this.collect = collect;
        this.shares = new HeapShares(heapBytes);
    }

    static HeapRoom ofThisProcess() {
        return new HeapRoom(
                Runtime.getRuntime().maxMemory(), HeapRoom::leftByCollections, System::gc);
    }

    private static long leftByCollections() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(MemoryPoolMXBean::isCollectionUsageThresholdSupported)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    /// @throws OverloadedException for a command that adds jobs while there is no room
    void require(long now, Command command, ClusterState state, boolean dryRun) {
        List<JobSpec> jobs = HeapShares.added(command, state);
        if (!jobs.isEmpty() && full(now, state) && !shares.admit(jobs, dryRun)) {
            throw new OverloadedException(
                    "jobs fill half of the controller's %d MiB of memory, and %s has no share left; wait until some have ended, or start it with a larger STOKER_HEAP"
                            .formatted(heapBytes >> 20, jobs.getFirst().user()));
        }
    }

    private boolean full(long now, ClusterState state) {
        if (now < lookAt) {
            return full;
        }
        lookAt = now + LOOK_MILLIS;
        if (!full) {
            collectAt = now + COLLECT_MILLIS;
        } else if (now >= collectAt) {
            // While nothing is taken there may be no collection that would show the room.
            collectAt = now + COLLECT_MILLIS;
            collect.run();
            shares.count(state);
        }
        boolean wasFull = full;
        full = liveBytes.getAsLong() > heapBytes / 2;
        if (full && !wasFull) {
            shares = new HeapShares(heapBytes);
            shares.count(state);
        }
        return full;
    }
}
