package io.stoker.control.size;

import io.stoker.control.decide.UseDecisions;
import io.stoker.control.loop.Actions;
import io.stoker.control.state.ClusterState;
import io.stoker.control.state.Worker;
import io.stoker.model.capacity.Allocation;
import io.stoker.model.command.UseCommand;
import io.stoker.model.event.Event;
import io.stoker.model.gang.WorkerSize;
import io.stoker.model.worker.RunningWorker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Raises the memory and cores of running workers before they run out.
final class WorkerGrowth {
    private static final double FULL_RATIO = 0.9;
    private static final double GROWTH = 1.5;

    /// A new limit takes a few heartbeats to arrive, so rising memory is extrapolated.
    private static final long AHEAD_MILLIS = 20_000;

    private static final long CPU_WINDOW_MILLIS = 10_000;

    private record Sample(long at, long memoryMib, long cpuAt, long cpuMillis) {}

    private final Map<RunningWorker, Sample> samples = new LinkedHashMap<>();

    void clear() {
        samples.clear();
    }

    void forget(Event.AllocationReleased e) {
        if (!samples.isEmpty()) {
            samples.remove(new RunningWorker(e.jobId(), e.epoch(), e.rank()));
        }
    }

    void used(
            long now,
            Worker worker,
            long cpuMillis,
            long memoryMib,
            ClusterState state,
            Actions actions) {
        var sample = new Sample(now, memoryMib, now, cpuMillis);
        Sample before = samples.getOrDefault(worker.key(), sample);
        long window = now - before.cpuAt();
        samples.put(
                worker.key(),
                window < CPU_WINDOW_MILLIS
                        ? new Sample(now, memoryMib, before.cpuAt(), before.cpuMillis())
                        : sample);
        List<String> chosen = WorkerSize.optedIn(worker.job().spec());
        Allocation held = worker.allocation();
        long rise =
                Math.max(0, memoryMib - before.memoryMib())
                        * AHEAD_MILLIS
                        / Math.max(1_000, now - before.at());
        long expected = memoryMib + Math.min(rise, 2 * memoryMib);
        WorkerSize most =
                new WorkerSize((int) (GROWTH * held.cpuMilli()), (long) (GROWTH * expected), 0)
                        .allowedFor(worker.job().spec());
        long memory = held.memoryMib();
        if (chosen.contains(WorkerSize.MEMORY) && memory > 0 && expected >= FULL_RATIO * memory) {
            memory =
                    RightSizeLoop.largest(
                            memory,
                            most.memoryMib(),
                            mib -> UseDecisions.grown(state, worker, 0, mib).isPresent());
        }
        int cpu = held.cpuMilli();
        // A lack of cores only slows a job, so waiting jobs get them first.
        if (chosen.contains(WorkerSize.CPUS)
                && cpu > 0
                && window >= CPU_WINDOW_MILLIS
                && state.pendingCount() == 0
                && 1_000.0 * (cpuMillis - before.cpuMillis()) / window >= FULL_RATIO * cpu) {
            long mib = memory;
            cpu =
                    (int)
                            RightSizeLoop.largest(
                                    cpu,
                                    most.cpuMilli(),
                                    milli ->
                                            UseDecisions.grown(state, worker, (int) milli, mib)
                                                    .isPresent());
        }
        if (cpu > held.cpuMilli() || memory > held.memoryMib()) {
            actions.propose(new UseCommand.GrowWorker(now, worker.key(), cpu, memory));
        }
    }
}
