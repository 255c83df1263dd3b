package io.stoker.agent.tunnel;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.process.WorkerAccess;
import io.stoker.agent.use.GpuMeters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Ends interactive workers that are idle: no bytes through a tunnel, under 5 % of a core, and GPUs
/// without load. The leader ends a gang, when all its workers are idle.
final class IdleWatch {

    /// Clock ticks are hundredths of a second.
    private static final long MILLIS_PER_BUSY_TICK = 200;

    private static final long MAX_SAMPLE_MILLIS = 30_000;

    private final WorkerAccess workers;
    private final GpuMeters meters;
    private final Consumer<WorkerKey> end;
    private final Map<WorkerKey, Long> usedAt = new ConcurrentHashMap<>();
    private final Map<WorkerKey, Sample> samples = new HashMap<>();
    private final Set<WorkerKey> doubted = new HashSet<>();

    private record Sample(long at, long cpuTicks) {}

    IdleWatch(WorkerAccess workers, GpuMeters meters, Consumer<WorkerKey> end) {
        this.meters = meters;
        this.workers = workers;
        this.end = end;
    }

    void used(WorkerKey key) {
        usedAt.replace(key, now());
        workers.attachments().timedOut().remove(key);
    }

    /// One thread at a time.
    void look() {
        Map<WorkerKey, Long> limits = workers.attachments().idleLimits();
        limits.keySet().removeIf(key -> !workers.runsProgram(key));
        workers.attachments().timedOut().retainAll(limits.keySet());
        usedAt.keySet().retainAll(limits.keySet());
        doubted.retainAll(limits.keySet());
        samples.keySet().retainAll(limits.keySet());
        limits.forEach(this::look);
    }

    private void look(WorkerKey key, long limitMillis) {
        long now = now();
        Sample before = samples.get(key);
        if (before != null && now - before.at() < Math.min(MAX_SAMPLE_MILLIS, limitMillis / 4)) {
            return;
        }
        long ticks =
                workers.processes(key).stream()
                        .mapToLong(process -> ProcessStat.cpuTicks(process.pid()))
                        .sum();
        samples.put(key, new Sample(now, ticks));
        if (before == null
                || (ticks - before.cpuTicks()) * MILLIS_PER_BUSY_TICK > now - before.at()) {
            usedAt.put(key, now);
        }
        if (now - usedAt.getOrDefault(key, now) < limitMillis) {
            workers.attachments().timedOut().remove(key);
        } else if (meters.measures(key) && !meters.idleFor(limitMillis).containsKey(key)) {
            workers.attachments().timedOut().remove(key);
            meters.doubt(key)
                    .filter(_ -> doubted.add(key))
                    .ifPresent(why ->
                            workers.explain(key, "idleTimeout does not stop the job: " + why));
        } else if (workers.attachments().hasPeers(key)) {
            if (workers.attachments().timedOut().add(key)) {
                workers.explain(
                        key,
                        "this worker was idle for the job's idleTimeout; the job is stopped when all its workers are");
            }
        } else {
            workers.explain(
                    key,
                    "the job was idle for its idleTimeout of %d s, and is stopped"
                            .formatted(limitMillis / 1_000));
            end.accept(key);
        }
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
