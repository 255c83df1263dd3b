package io.stoker.agent.os;

import io.stoker.model.edge.Periodic;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Gives back the heap that a burst of work has left, once the burst is over. The serial collector
/// shrinks the heap only in a full collection, which it puts off while the heap may grow.
public final class IdleHeap {

    private static final long PAUSE_SECONDS = 3;
    private static final long MIN_GROWTH_BYTES = 4 << 20;

    private final LongSupplier size;
    private final LongSupplier collections;
    private final Runnable collect;
    private long sizeAfterCollection;
    private long seenCollections;

    IdleHeap(LongSupplier size, LongSupplier collections, Runnable collect) {
        this.size = size;
        this.collections = collections;
        this.collect = collect;
        this.sizeAfterCollection = size.getAsLong();
    }

    /// Only for a process without a controller, whose large state would take long to collect.
    public static void watchThisProcess() {
        var heap =
                new IdleHeap(
                        Runtime.getRuntime()::totalMemory,
                        () ->
                                ManagementFactory.getGarbageCollectorMXBeans().stream()
                                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                                        .sum(),
                        System::gc);
        var timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("stoker-heap").factory());
        Periodic.schedule(timer, heap::look, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
    }

    /// Heartbeats alone cause a collection now and then.
    void look() {
        long before = seenCollections;
        seenCollections = collections.getAsLong();
        long growth = size.getAsLong() - sizeAfterCollection;
        if (seenCollections - before <= 1
                && growth > Math.max(MIN_GROWTH_BYTES, sizeAfterCollection / 4)) {
            collect.run();
            sizeAfterCollection = size.getAsLong();
        }
    }
}
