package io.stoker.agent.process;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.container.Engine;
import io.stoker.agent.core.AgentInput;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.device.MpsDaemons;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Signals;
import io.stoker.agent.sandbox.ContainerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Ends the processes that a worker left behind, and removes its control groups.
final class Leftovers {
    private static final int REMOVE_ATTEMPTS = 20;
    private static final long PAUSE_MILLIS = 50;

    private final Signals signals;
    private final MpsDaemons mps;
    private final Engine engine;
    private final ScheduledExecutorService timer;

    Leftovers(Signals signals, MpsDaemons mps, Engine engine, ScheduledExecutorService timer) {
        this.mps = mps;
        this.engine = engine;
        this.signals = signals;
        this.timer = timer;
    }

    /// Kills what is left of a worker whose shim has ended.
    ///
    /// @param seen processes that were found earlier; a dying one has no environment any more
    /// @return the processes that were still alive, and may hold a GPU
    List<ProcessStat> sweep(LiveWorker worker, Collection<ProcessStat> seen) {
        worker.cell().stopForks();
        List<ProcessStat> logins = worker.logins();
        // The usual end needs no scan of /proc.
        if (seen.isEmpty()
                && logins.isEmpty()
                && !worker.cell().directories().isEmpty()
                && worker.cell().members().isEmpty()
                && !Files.isDirectory(worker.directory().container())) {
            return List.of();
        }
        List<ProcessStat> known = Stream.concat(seen.stream(), logins.stream()).toList();
        List<ProcessStat> left =
                WorkerProcesses.withOrphans(worker, ProcessStat.all(), known).all();
        mps.beforeSignal(worker.directory(), left, Signals.KILL);
        signals.toEach(left, Signals.KILL);
        try {
            ContainerLaunch.of(worker.directory()).sweep(engine);
        } catch (IOException noEngine) {
            // Its empty groups stay; they hold nothing.
        }
        return left;
    }

    /// {@return the wait for processes that survive KILL} The others usually wait for the one in
    /// state D.
    static AgentInput.StopWaits survivor(WorkerKey key, List<ProcessStat> left) {
        ProcessStat process =
                left.stream().filter(one -> one.state() == 'D').findFirst().orElse(left.getFirst());
        String function = ProcessStat.waitsIn(process.pid());
        return new AgentInput.StopWaits(
                key,
                "process %d in state %c to end after KILL"
                        .formatted(process.pid(), process.state()),
                ProcessStat.name(process.pid()) + (function.isEmpty() ? "" : ", in " + function),
                0);
    }

    /// Removes a worker's control groups as soon as its last process is gone.
    void remove(Cell cell) {
        remove(cell, 0);
    }

    private void remove(Cell cell, int attempts) {
        if (cell.directories().isEmpty() || cell.remove() || attempts >= REMOVE_ATTEMPTS) {
            return;
        }
        Stream.concat(cell.members().stream(), cell.logins().stream())
                .forEach(pid -> signals.toProcess(pid, Signals.KILL));
        if (!timer.isShutdown()) {
            timer.schedule(() -> remove(cell, attempts + 1), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
