package io.stoker.bench.realistic;

import io.stoker.bench.rig.HttpLink;
import io.stoker.bench.rig.LiveCluster;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/// Callers that run `squeue` for the whole queue, with a second's pause.
final class SqueuePollers implements AutoCloseable {
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger answers = new AtomicInteger();

    SqueuePollers(LiveCluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            threads.submit(() -> {
                try (HttpLink link = cluster.connect()) {
                    while (true) {
                        answers.addAndGet(
                                link.post("/api/v1/slurm/squeue", "{}").status() == 200 ? 1 : 0);
                        Thread.sleep(1_000);
                    }
                }
            });
        }
    }

    int answers() {
        return answers.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
