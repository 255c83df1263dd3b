package io.stoker.agent.process;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.cgroup.Growth;
import io.stoker.agent.os.ProcessMemory;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Spawn;
import io.stoker.agent.sandbox.Handover;
import io.stoker.agent.start.Launcher;
import io.stoker.agent.workdir.WorkerDirectory;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// A worker that is a process, as its agent holds it.
///
/// @param directory its files
/// @param spec what the agent wrote down before the start
/// @param cell its control groups
/// @param shim the process that leads its group
/// @param child the shim again, when this very agent started it
record LiveWorker(
        WorkerDirectory directory,
        WorkerDirectory.Spec spec,
        Cell cell,
        ProcessStat shim,
        Optional<Spawn.Child> child,
        ProcessMemory memory) {
    LiveWorker(
            WorkerDirectory directory,
            WorkerDirectory.Spec spec,
            Cell cell,
            ProcessStat shim,
            Optional<Spawn.Child> child) {
        this(directory, spec, cell, shim, child, new ProcessMemory());
    }

    static LiveWorker of(Launcher.Started started) {
        long pid = started.shim().pid();
        ProcessStat shim = ProcessStat.of(pid).orElse(new ProcessStat(pid, 0, 'X', 0, 0));
        return new LiveWorker(
                started.directory(),
                started.spec(),
                started.cell(),
                shim,
                Optional.of(started.shim()));
    }

    /// {@return the shims of the steps that run inside it, beside its own program}
    List<ProcessStat> steps() {
        return directory.steps().stream()
                .filter(step -> step.exitCode().isEmpty())
                .flatMap(step -> step.shim().stream())
                .filter(ProcessStat::alive)
                .toList();
    }

    /// {@return the processes of the SSH sessions that have joined it}
    List<ProcessStat> logins() {
        return cell.logins().stream()
                .flatMap(pid -> ProcessStat.of(pid).stream())
                .filter(ProcessStat::alive)
                .toList();
    }

    boolean alive() {
        return child.isPresent() ? !child.get().code().isDone() : shim.alive();
    }

    /// {@return the variables that its program was started with}
    SortedMap<String, String> environment() {
        return Handover.unpacked(ProcessStat.environment(shim.pid()));
    }

    synchronized void grow(int cpuMilli, long memoryMib) throws IOException {
        List<String> raised = new ArrayList<>();
        try {
            if (Growth.memory(cell, memoryMib)) {
                raised.add(memoryMib + " MiB of memory");
                directory.raisedMemoryMib(memoryMib);
            }
            if (Growth.cpu(cell, cpuMilli)) {
                raised.add(
                        BigDecimal.valueOf(cpuMilli, 3).stripTrailingZeros().toPlainString()
                                + (cpuMilli == 1_000 ? " core" : " cores"));
            }
        } finally {
            if (!raised.isEmpty()) {
                directory.explain("rightSize: it may now use " + String.join(" and ", raised));
            }
        }
    }
}
