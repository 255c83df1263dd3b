package io.stoker.server.view;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// How full this process's heap is. Bounds by bytes apply only after half of it has been in use, so
/// a controller with room keeps all that the bounds by number promise.
public final class HeapUse {

    private static final int CALLS_PER_MEASUREMENT = 16;

    private static final List<MemoryPoolMXBean> POOLS =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(MemoryPoolMXBean::isCollectionUsageThresholdSupported)
                    .toList();

    private static final List<MemoryPoolMXBean> OLD_POOLS =
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool ->
                            pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                    .toList();

    private HeapUse() {}

    /// {@return what the last collections left}
    public static long measureLiveBytes() {
        return POOLS.stream().mapToLong(pool -> pool.getCollectionUsage().getUsed()).sum();
    }

    /// {@return what the old generation holds now, with its garbage}
    public static long oldBytes() {
        return OLD_POOLS.stream().mapToLong(pool -> pool.getUsage().getUsed()).sum();
    }

    /// {@return a limit that is infinite until a measurement has found half of the heap in use}
    public static LongSupplier limit(long bytes) {
        var calls = new AtomicInteger();
        var limit = new AtomicLong(Long.MAX_VALUE);
        return () -> {
            if (limit.get() != bytes
                    && calls.getAndIncrement() % CALLS_PER_MEASUREMENT == 0
                    && measureLiveBytes() > Runtime.getRuntime().maxMemory() / 2) {
                limit.set(bytes);
            }
            return limit.get();
        };
    }

    /// {@return the live bytes, confirmed by a full collection when they pass half of the heap}
    /// G1's own collections leave garbage behind.
    public static LongSupplier confirmedLiveBytes() {
        boolean partial =
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .anyMatch(one -> one.getName().startsWith("G1"));
        long half = Runtime.getRuntime().maxMemory() / 2;
        var last = new AtomicLong();
        return () -> {
            if (last.getAndSet(measureLiveBytes()) <= half && last.get() > half && partial) {
                System.gc();
                last.set(measureLiveBytes());
            }
            return last.get();
        };
    }
}
