package io.stoker.agent.os;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs tasks that can block, in order, for a thread that must not. It has a platform thread: a
/// virtual one that waits for a disk keeps its carrier, and a few of them stop all others.
public final class TaskQueue implements Executor, AutoCloseable {
    private static final long IDLE = Long.MIN_VALUE;
    private static final long CLOSE_SECONDS = 5;
    private static final long KEEP_ALIVE_SECONDS = 10;

    private final ThreadPoolExecutor thread;
    private volatile long startedAtNanos = IDLE;

    public TaskQueue(String name) {
        this.thread = pool(name, 1, Integer.MAX_VALUE);
    }

    /// {@return a pool whose idle threads end, and that drops tasks when it is full or shut down}
    public static ThreadPoolExecutor pool(String name, int threads, int maxWaiting) {
        var pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        KEEP_ALIVE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(maxWaiting),
                        Thread.ofPlatform().daemon().name(name).factory(),
                        new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(() -> {
            startedAtNanos = System.nanoTime();
            try {
                task.run();
            } finally {
                startedAtNanos = IDLE;
            }
        });
    }

    /// Drops a task that will be repeated anyway, if the queue has not moved for a second.
    public void executeUnlessBlocked(Runnable task) {
        if (busyMillis() < 1_000) {
            execute(task);
        }
    }

    /// {@return how long the current task has run; 0 without one}
    public long busyMillis() {
        long since = startedAtNanos;
        return since == IDLE ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
    }

    /// Gives the queued tasks a few seconds, and drops the rest.
    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        thread.getQueue().clear();
    }
}
