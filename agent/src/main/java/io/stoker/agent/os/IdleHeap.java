package io.stoker.agent.os;

import io.stoker.model.edge.Periodic;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Gives back the heap that a burst of work has left, once the burst is over. The collectors shrink
/// the heap only after marking all of it, which they put off while the heap may grow.
public final class IdleHeap {

    /// A larger state would stop the process for too long.
    private static final long MAX_USED_BYTES = 256 << 20;

    private static final long MIN_GROWTH_BYTES = 4 << 20;

    private final LongSupplier size;
    private final LongSupplier used;
    private final LongSupplier collections;
    private final Runnable collect;

    /// Begins at 0, because the start is a burst too.
    private long sizeAfterCollection;

    private long seenCollections;

    IdleHeap(LongSupplier size, LongSupplier used, LongSupplier collections, Runnable collect) {
        this.used = used;
        this.size = size;
        this.collections = collections;
        this.collect = collect;
    }

    /// @param quietSeconds how long the process must have been idle
    public static void watchThisProcess(long quietSeconds) {
        Runtime runtime = Runtime.getRuntime();
        var heap =
                new IdleHeap(
                        runtime::totalMemory,
                        () -> runtime.totalMemory() - runtime.freeMemory(),
                        () ->
                                ManagementFactory.getGarbageCollectorMXBeans().stream()
                                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                                        .sum(),
                        System::gc);
        var timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("stoker-heap").factory());
        Periodic.schedule(timer, heap::look, quietSeconds, quietSeconds, TimeUnit.SECONDS);
    }

    /// Heartbeats alone cause a collection now and then.
    void look() {
        long before = seenCollections;
        seenCollections = collections.getAsLong();
        long growth = size.getAsLong() - sizeAfterCollection;
        if (seenCollections - before <= 1
                && used.getAsLong() <= MAX_USED_BYTES
                && growth > Math.max(MIN_GROWTH_BYTES, sizeAfterCollection / 4)) {
            collect.run();
            sizeAfterCollection = size.getAsLong();
        }
    }
}
