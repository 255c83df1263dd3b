package io.stoker.agent.process;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.BlockingCall;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.pipe.WorkerPipes;
import io.stoker.agent.workdir.ExitTime;
import io.stoker.agent.workdir.PartialInput;
import io.stoker.agent.workdir.ResultSync;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Looks for workers that an agent before this one started.
///
/// @param workers the directory that holds the workers' directories
/// @param bootId this boot of the machine
record Adoption(Path workers, Cgroups cgroups, Leftovers leftovers, String bootId) {
    private static final long SHIM_WAIT_MILLIS = 300;
    private static final long END_WAIT_MILLIS = 2_000;

    /// What became of a worker.
    sealed interface Fate {

        /// It runs.
        record Alive(LiveWorker worker) implements Fate {}

        /// It ended meanwhile.
        record Ended(WorkerExit exit) implements Fate {}
    }

    Fate look(WorkerKey key) throws IOException {
        WorkerDirectory directory = WorkerDirectory.of(workers, key);
        Optional<WorkerDirectory.Spec> spec = directory.spec();
        if (spec.isEmpty()) {
            return lost("it was not started before the agent died");
        }
        var input = new PartialInput(directory);
        if (spec.get().bootId().equals(bootId) || directory.exitCode().isPresent()) {
            input.abandon();
        }

        Cell cell = cgroups.find(key.directoryName());
        Supplier<WorkerExit> end =
                () -> {
                    WorkerPipes.recover(directory);
                    return Ends.of(directory, spec.get(), cell, Optional.empty(), _ -> {});
                };
        if (!spec.get().bootId().equals(bootId)) {
            // The journal would have its end if its results had been synced.
            if (directory.exitCode().equals(Optional.of(0))) {
                return new Fate.Ended(
                        ResultSync.failure("the machine was restarted before they were synced"));
            }
            return directory.exitCode().isPresent()
                    ? new Fate.Ended(end.get())
                    : lost("the machine was restarted while it ran");
        }
        Optional<ProcessStat> shim = shim(directory);
        if (shim.isEmpty()) {
            leftovers.remove(cell);
            return lost("it was not started before the agent died");
        }
        LiveWorker found =
                new LiveWorker(directory, spec.get(), cell, shim.get(), Optional.empty());
        if (directory.exitCode().isEmpty() && found.alive() && !input.cutOff()) {
            return new Fate.Alive(found);
        }
        Optional<WorkerExit> exit = new BlockingCall<>(end).await(END_WAIT_MILLIS);
        if (exit.isEmpty()) {
            return new Fate.Alive(
                    found); // Its output folder hangs, which the other workers cannot wait for.
        }
        if (!leftovers.sweep(found, List.of()).isEmpty()) {
            new ExitTime(directory).discard();
            return new Fate.Alive(found); // Its GPUs are in use until the last process is gone.
        }
        leftovers.remove(cell);
        return new Fate.Ended(exit.get());
    }

    /// A shim that has not claimed its worker yet may be about to: it gets a moment, and then the
    /// worker is taken away from it.
    private static Optional<ProcessStat> shim(WorkerDirectory directory) throws IOException {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SHIM_WAIT_MILLIS);
        while (System.nanoTime() < until) {
            Optional<ProcessStat> shim = directory.shim();
            if (shim.isPresent()) {
                return shim;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(10);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        return directory.claim() ? Optional.empty() : directory.shim();
    }

    private static Fate lost(String how) {
        return new Fate.Ended(new WorkerExit(137, Cause.NODE, how));
    }
}
