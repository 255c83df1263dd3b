package io.stoker.agent.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/// Threads that share numbered tasks: each takes the next one when it is done with its last.
///
/// @param count how many
/// @param threads makes them
/// @param progress is told of each finished task
record Lanes(int count, ThreadFactory threads, Runnable progress) {

    /// What one thread needs for its tasks.
    interface Lane extends AutoCloseable {

        /// Does a task.
        void take(int task) throws IOException;

        /// There are no more tasks.
        void finish() throws IOException;

        @Override
        void close() throws IOException;
    }

    /// Makes a lane, on the thread that will use it.
    interface Opener {

        /// {@return a new lane}
        Lane open() throws IOException;
    }

    /// Returns when all tasks, from 0 on, are done, or one has failed and nothing runs any more.
    void run(int tasks, Opener opener) throws IOException {
        if (tasks == 0) {
            return;
        }
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> work =
                () -> {
                    try (Lane lane = opener.open()) {
                        int task = next.getAndIncrement();
                        while (task < tasks) {
                            lane.take(task);
                            progress.run();
                            task = next.getAndIncrement();
                        }
                        lane.finish();
                        return true;
                    } catch (IOException | RuntimeException failed) {
                        next.set(tasks);
                        throw failed;
                    }
                };
        int lanes = Math.min(count, tasks);
        try (ExecutorService pool = Executors.newFixedThreadPool(lanes, threads)) {
            for (Future<Boolean> lane : pool.invokeAll(Collections.nCopies(lanes, work))) {
                lane.get();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the agent is being stopped");
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw new IllegalStateException(failed.getCause());
        }
    }
}
