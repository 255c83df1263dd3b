package io.stoker.agent.os;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs a few tasks at a time, in order. A task that takes too long keeps its thread and no longer
/// counts, so tasks that hang in a file system cannot use up the pool. Safe for any thread.
public final class ElasticPool implements Executor {
    private final ExecutorService threads;
    private final long slowMillis;

    @GuardedBy("this")
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    @GuardedBy("this")
    private int freeSlots;

    public ElasticPool(int slots, long slowMillis, ThreadFactory factory) {
        this.freeSlots = slots;
        this.slowMillis = slowMillis;
        this.threads =
                new ThreadPoolExecutor(
                        0,
                        Integer.MAX_VALUE,
                        2,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        factory);
    }

    /// Does nothing after a shutdown.
    @Override
    public synchronized void execute(Runnable task) {
        waiting.add(task);
        dispatch();
    }

    private synchronized void release() {
        freeSlots++;
        dispatch();
    }

    @GuardedBy("this")
    private void dispatch() {
        while (freeSlots > 0 && !waiting.isEmpty() && !threads.isShutdown()) {
            Runnable task = waiting.remove();
            var slot = new CompletableFuture<Boolean>();
            freeSlots--;
            slot.thenRun(this::release);
            slot.completeOnTimeout(false, slowMillis, TimeUnit.MILLISECONDS);
            threads.execute(() -> {
                try {
                    task.run();
                } finally {
                    slot.complete(true);
                }
            });
        }
    }

    /// Starts no further task.
    public synchronized void shutdown() {
        threads.shutdown();
    }

    /// Also interrupts the running tasks.
    public synchronized void shutdownNow() {
        threads.shutdownNow();
    }
}
