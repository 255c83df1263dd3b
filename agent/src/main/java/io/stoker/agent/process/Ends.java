package io.stoker.agent.process;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.os.BlockingCall;
import io.stoker.agent.os.Signals;
import io.stoker.agent.result.BesideCode;
import io.stoker.agent.sandbox.Program;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.DiskNote;
import io.stoker.agent.workdir.ExitTime;
import io.stoker.agent.workdir.MemoryKillNote;
import io.stoker.agent.workdir.OutputCopy;
import io.stoker.agent.workdir.OutputPromise;
import io.stoker.agent.workdir.PartialInput;
import io.stoker.agent.workdir.ResultSync;
import io.stoker.agent.workdir.StartMarker;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.Cause;
import io.stoker.model.WorkerExit;
import io.stoker.model.WorkerExitBuilder;
import io.stoker.protocol.files.ArchiveReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells from an exit code, and from what the kernel counted, why a worker ended.
final class Ends {
    private static final Logger LOG = LoggerFactory.getLogger(Ends.class);
    private static final int LAST_SIGNAL = 64;

    /// How long a worker that has failed holds its GPUs for a copy to `nodeOutputs`.
    private static final long FAILED_COLLECT_MILLIS = 20_000;

    private static final long LOOK_MILLIS = 2_000;
    private static final int KILLED = 128 + Signals.KILL;

    /// How Python, the shells and coreutils say that a file with a relative name is missing.
    private static final Pattern MISSING_FILE =
            Pattern.compile(
                    "can't open file|No module named \\w|No such file or directory: '[^/]|(?m:(^|: |open )[^/\\s:][^\\s:]{0,255}: No such file)|: \\./\\S{1,255}: not found");

    private Ends() {}

    /// {@return how a worker ended that does not run any more}
    ///
    /// @param status what the operating system said of its shim, where this agent started it
    /// @param slow hears the output folder, if that does not answer at once
    static WorkerExit of(
            WorkerDirectory directory,
            WorkerDirectory.Spec spec,
            Cell cell,
            Optional<Integer> status,
            Consumer<Path> slow) {
        try {
            Optional<Integer> code = directory.programCode().or(() -> status);
            boolean memoryKill =
                    cell.oomKilled()
                            || code.equals(Optional.of(KILLED))
                                    && directory.stopped().isEmpty()
                                    && Files.isDirectory(directory.container())
                                    && cell.filledMemory();
            WorkerExit exit =
                    read(directory, spec, cell, code, memoryKill, slow).withMemoryKill(memoryKill);
            new OutputCopy(directory).finish();
            if (exit.cause() != Cause.SUCCESS) {
                collect(directory, FAILED_COLLECT_MILLIS).ifPresent(directory::explain);
            }
            if (memoryKill) {
                MemoryKillNote.write(
                        directory, memoryKill("a process of this job", limitMib(directory, spec)));
            }
            boolean signalled = exit.code() > 128 && exit.code() <= 128 + LAST_SIGNAL;
            return exit.withRefused(
                    exit.cause() == Cause.USER_ERROR
                            && !signalled
                            && new StartMarker(directory).isSet());
        } catch (RuntimeException spoilt) {
            // Not the node's fault: a job that spoils its files would be tried without end.
            LOG.warn("{}: its end could not be read", directory.path().getFileName(), spoilt);
            return new WorkerExit(
                    1,
                    Cause.USER_ERROR,
                    "how it ended could not be read from its files; its agent's log says why");
        }
    }

    private static WorkerExit read(
            WorkerDirectory directory,
            WorkerDirectory.Spec spec,
            Cell cell,
            Optional<Integer> programCode,
            boolean memoryKill,
            Consumer<Path> slow) {
        Optional<String> filledDisk = DiskNote.of(directory).why();
        if (filledDisk.isPresent()) {
            return new WorkerExit(KILLED, Cause.USER_ERROR, filledDisk.get());
        }
        if (new PartialInput(directory).cutOff()) {
            return new WorkerExit(KILLED, Cause.USER_ERROR, PartialInput.CUT_OFF);
        }
        if (new ExitTime(directory).contradicts(programCode)) {
            return new WorkerExit(
                    KILLED,
                    Cause.NODE,
                    "its exit code is not known: the file exit or ended in %s is damaged"
                            .formatted(directory.path()));
        }
        // An agent that has restarted during its own stop knows the cause only from this file.
        Optional<Cause> interrupted =
                directory
                        .stopped()
                        .filter(cause -> cause.blame() == Cause.Blame.INFRASTRUCTURE)
                        .filter(_ ->
                                programCode.equals(Optional.of(0))
                                        && directory.stopStage().isPresent());
        if (interrupted.isPresent()) {
            return new WorkerExit(0, interrupted.get(), "");
        }
        Optional<Integer> code = programCode;
        boolean batch = Files.isDirectory(directory.asks());
        // A batch script's code is its own, as under Slurm.
        if (code.equals(Optional.of(1)) && !batch) {
            code = Optional.of(TorchrunExit.in(MemoryWords.tail(directory.log())).orElse(1));
        }
        // A worker that obeys a stop has survived the kill.
        boolean fatalKill =
                memoryKill && (directory.stopped().isEmpty() || code.orElse(KILLED) == KILLED);
        if (fatalKill
                && (code.isEmpty() || code.get() == 0 && !MemoryKillNote.isIgnored(directory))) {
            code = Optional.of(KILLED);
        }
        return code.map(one ->
                        one == 0
                                ? succeeded(directory, slow)
                                : failed(
                                        explain(one, fatalKill, limitMib(directory, spec)),
                                        directory,
                                        spec,
                                        cell))
                .or(() -> directory.stopped().map(cause -> new WorkerExit(KILLED, cause, "killed")))
                .orElse(new WorkerExit(KILLED, Cause.NODE, "killed with the agent or machine"));
    }

    private static WorkerExit succeeded(WorkerDirectory directory, Consumer<Path> slow) {
        WorkerExit kept = OutputPromise.check(directory, slow);
        if (kept.code() == 0) {
            kept =
                    collect(directory, ResultSync.TIMEOUT_MILLIS)
                            .map(why -> new WorkerExit(1, Cause.USER_ERROR, why))
                            .orElseGet(() -> new ResultSync(directory).await(slow));
        }
        if (kept.code() != 0) {
            directory.explain(kept.message());
        }
        return kept;
    }

    /// {@return why what the worker wrote beside its code is no part of its result}
    private static Optional<String> collect(WorkerDirectory directory, long timeoutMillis) {
        var beside = new BesideCode(directory);
        Supplier<String> collect =
                () -> {
                    try {
                        beside.collect();
                        return "";
                    } catch (IOException failed) {
                        return ArchiveReader.describe(failed);
                    }
                };
        String problem =
                beside.isLocal()
                        ? collect.get()
                        : new BlockingCall<>(collect::get)
                                .await(timeoutMillis)
                                .orElse("nodeOutputs does not answer");
        return Optional.of(
                        "the files in its own directory could not be added to its result: "
                                + problem)
                .filter(_ -> !problem.isEmpty());
    }

    /// {@return whether the job's result is known to have no file on this node}
    static boolean wroteNothing(WorkerDirectory directory) {
        var beside = new BesideCode(directory);
        return beside.isLocal()
                ? !beside.hasResult()
                : !new BlockingCall<>(beside::hasResult).await(LOOK_MILLIS).orElse(true);
    }

    private static WorkerExit failed(
            WorkerExit exit, WorkerDirectory directory, WorkerDirectory.Spec spec, Cell cell) {
        if (SetupCache.unfinished(directory)) {
            return WorkerExitBuilder.builder(exit).message("setup: " + exit.message()).build();
        }
        if (exit.cause() == Cause.USER_ERROR && cell.forksRefused()) {
            return WorkerExitBuilder.builder(exit)
                    .message(
                            exit.message()
                                    + "; the kernel refused it more processes and threads, see nodeProcesses")
                    .build();
        }
        return exit.cause() == Cause.USER_ERROR
                ? MemoryWords.in(directory.log())
                        .map(error ->
                                new WorkerExit(
                                        exit.code(),
                                        Cause.OUT_OF_MEMORY,
                                        "it got no more memory: %s (exit code %d)"
                                                .formatted(error, exit.code())))
                        .orElseGet(() -> withHint(exit, directory, spec))
                : exit;
    }

    private static WorkerExit withHint(
            WorkerExit exit, WorkerDirectory directory, WorkerDirectory.Spec spec) {
        return spec.workingDirectory().startsWith("/")
                        || !MISSING_FILE.matcher(MemoryWords.tail(directory.log())).find()
                ? exit
                : WorkerExitBuilder.builder(exit)
                        .message(exit.message() + "; a file is missing: " + Program.FILES_HINT)
                        .build();
    }

    /// {@return the end that a code means}
    ///
    /// @param oomKilled whether the kernel killed a process of the worker for its memory
    /// @param memoryMib the worker's memory limit, 0 for none
    static WorkerExit explain(int code, boolean oomKilled, long memoryMib) {
        if (code == 0) {
            return WorkerExit.SUCCESS;
        }
        if (oomKilled) {
            return new WorkerExit(code, Cause.OUT_OF_MEMORY, memoryKill("it", memoryMib));
        }
        int signal = code - 128;
        if (signal >= 1 && signal <= LAST_SIGNAL) {
            return new WorkerExit(
                    code,
                    Cause.USER_ERROR,
                    "ended by signal %s (exit code %d)".formatted(Signals.name(signal), code));
        }
        String hint =
                switch (code) {
                    case 126 -> " (not executable)";
                    case 127 -> " (a command was not found)";
                    default -> "";
                };
        return new WorkerExit(code, Cause.USER_ERROR, "exit code " + code + hint);
    }

    private static String memoryKill(String victim, long memoryMib) {
        return memoryMib == 0
                ? "the kernel killed %s when its node ran out of memory; set `memory` to reserve what it needs"
                        .formatted(victim)
                : "the kernel killed %s for using more than its memory limit of %d MiB; ask for more memory"
                        .formatted(victim, memoryMib);
    }

    private static long limitMib(WorkerDirectory directory, WorkerDirectory.Spec spec) {
        return directory.raisedMemoryMib().orElse(spec.memoryMib());
    }
}
