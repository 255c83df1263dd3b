package io.stoker.bench.realistic;

import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;

/// Sends job files to a live cluster, one HTTP request each.
final class Submissions {

    private static final int CONNECTIONS = 32;

    private Submissions() {}

    /// Submits jobs `from` to `to` - 1.
    ///
    /// @param dueNanos when each is to be sent, after the call
    /// @return milliseconds from each job's due time to its answer. A request that had to wait for
    ///   a free connection is charged for that, so a stall counts for every job that it delays
    static double[] send(
            LiveCluster cluster,
            int from,
            int to,
            IntFunction<String> jobFile,
            IntToLongFunction dueNanos)
            throws IOException, InterruptedException {
        double[] millis = new double[to - from];
        AtomicInteger next = new AtomicInteger(from);
        long start = System.nanoTime();
        Callable<Boolean> sender =
                () -> {
                    try (HttpLink link = cluster.connect()) {
                        for (int i = next.getAndIncrement(); i < to; i = next.getAndIncrement()) {
                            String body = jobFile.apply(i);
                            long due = start + dueNanos.applyAsLong(i);
                            Thread.sleep(Duration.ofNanos(due - System.nanoTime()));
                            HttpLink.Reply reply = link.post("/api/v1/jobs", body);
                            millis[i - from] = (System.nanoTime() - due) / 1e6;
                            if (reply.status() != 201) {
                                next.set(to);
                                throw new IOException(
                                        "job %d: expected 201, found %d: %s"
                                                .formatted(i, reply.status(), reply.body()));
                            }
                        }
                    }
                    return true;
                };
        inParallel(CONNECTIONS, sender);
        return millis;
    }

    static void inParallel(int count, Callable<Boolean> sender)
            throws IOException, InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
            for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(count, sender))) {
                done.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException(String.valueOf(failed.getCause()), failed);
        }
    }
}
