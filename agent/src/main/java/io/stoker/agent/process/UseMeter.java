package io.stoker.agent.process;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.workdir.WorkerDirectory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures what workers use of processors and memory, every few seconds: each time for all of
/// them, with one look at the machine's processes. Safe for use by several threads.
public final class UseMeter {

    /// A look must not cost more than a twentieth of the time.
    private static final int REST_RATIO = 20;

    private static final long LEAST_PAUSE_MILLIS = 2_000;
    private static final long TICK_MILLIS = 10;

    UseMeter() {}

    /// What a worker used.
    ///
    /// @param cpuMillis processor time since its start
    /// @param memoryBytes memory that its processes have now; 0 once it ended
    public record Use(WorkerKey key, long cpuMillis, long memoryBytes) {}

    private final Map<WorkerKey, Use> fresh = new LinkedHashMap<>();
    private long nextLookAt;

    /// Looks at all workers, if it is time.
    ///
    /// @param now milliseconds of a clock that never goes back
    void look(long now, Map<WorkerKey, LiveWorker> live) {
        if (now < nextLookAt || live.isEmpty()) {
            return;
        }
        long began = System.nanoTime();
        List<ProcessStat> all = ProcessStat.all();
        live.forEach((key, worker) -> {
            WorkerProcesses processes = WorkerProcesses.of(worker, all);
            take(new Use(key, processes.cpuTicks() * TICK_MILLIS, processes.memoryBytes()));
        });
        long tookMillis = (System.nanoTime() - began) / 1_000_000;
        nextLookAt = now + Math.max(LEAST_PAUSE_MILLIS, REST_RATIO * tookMillis);
    }

    /// A worker ended: its shim wrote down what it used in all.
    void ended(WorkerKey key, WorkerDirectory directory) {
        directory.cpuMillis().ifPresent(millis -> take(new Use(key, millis, 0)));
    }

    private synchronized void take(Use use) {
        fresh.put(use.key(), use);
    }

    /// {@return what was measured since the last call}
    synchronized List<Use> news() {
        List<Use> news = new ArrayList<>(fresh.values());
        fresh.clear();
        return news;
    }
}
