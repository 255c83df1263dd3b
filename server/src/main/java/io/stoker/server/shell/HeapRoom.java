package io.stoker.server.shell;

import io.stoker.model.Command;
import io.stoker.server.port.Controller.OverloadedException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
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

    /// @param liveBytes what the last collection of all garbage left
    /// @param collect makes another one
    HeapRoom(long heapBytes, LongSupplier liveBytes, Runnable collect) {
        this.heapBytes = heapBytes;
        this.liveBytes = liveBytes;
        this.collect = collect;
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
    void require(long now, Command command) {
        boolean adds =
                command instanceof Command.SubmitJob
                        || command instanceof Command.SubmitWorkflow
                        || command instanceof Command.PutSchedule;
        if (adds && full(now)) {
            throw new OverloadedException(
                    "jobs fill half of the controller's %d MiB of memory; wait until some have ended, or start it with a larger STOKER_HEAP"
                            .formatted(heapBytes >> 20));
        }
    }

    private boolean full(long now) {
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
        }
        full = liveBytes.getAsLong() > heapBytes / 2;
        return full;
    }
}
