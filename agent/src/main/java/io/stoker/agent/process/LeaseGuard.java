package io.stoker.agent.process;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Signals;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Periodic;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends a node's workers at the end of its lease, whatever state its agent is in. After the lease
/// the cluster starts the jobs again elsewhere, and no job may run twice.
///
/// A shell program (`guard.sh`) outlives the agent and follows its [GuardTable]. The file `lease`
/// has `AGENT STORED_END GUARD_PID`. It leads the next agent to that table, and tells the previous
/// agent's guard to end.
public final class LeaseGuard {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseGuard.class);
    private static final long RENEW_MILLIS = 500;

    /// Longer than any lease: a node without one wrote down an end that never comes.
    private static final long LONGEST_MILLIS = 24 * 3_600_000L;

    private final Path data;
    private final GuardTable table;
    private final Cgroups cgroups;

    /// Two threads, so that a guard is replaced also while the disk is stalled.
    private final ScheduledExecutorService timer =
            Executors.newScheduledThreadPool(
                    2, Thread.ofPlatform().daemon().name("stoker-guard").factory());

    private Optional<Path> tableFile = Optional.empty();
    private volatile Optional<Process> guard = Optional.empty();

    @GuardedBy("this")
    private boolean warned;

    /// Guards the lease of an agent from now on. Does not block.
    ///
    /// @param data the agent's data directory
    public LeaseGuard(Path data, GuardTable table, Cgroups cgroups) {
        this.data = data;
        this.table = table;
        this.cgroups = cgroups;
        Periodic.schedule(timer, this::keepRunning, 0, RENEW_MILLIS, TimeUnit.MILLISECONDS);
    }

    /// {@return how long the workers of the agent before this one may still run, in milliseconds;
    /// empty when nobody guarded its lease}
    ///
    /// @param data the agents' data directory
    public static OptionalLong leftMillis(Path data) {
        try {
            String[] words = header(data.resolve("lease"));
            long end = Long.parseLong(fromGuard(words).orElse(words[1]));
            long left = Math.min(end - ProcessStat.uptimeMillis() / 10, LONGEST_MILLIS / 10) * 10;
            return OptionalLong.of(Math.min(left + GuardTable.STORED_EARLY_MILLIS, LONGEST_MILLIS));
        } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException none) {
            return OptionalLong.empty();
        }
    }

    /// The guard's table is newer than the file, by much if the disk was stalled.
    private static Optional<String> fromGuard(String[] stored) {
        try {
            Path input = Path.of("/proc", stored[2], "fd/0");
            if (!Files.readSymbolicLink(input).toString().startsWith("/memfd:" + GuardTable.NAME)) {
                return Optional.empty();
            }
            String[] live = header(input);
            return Optional.of(live[1]).filter(_ -> live[0].equals(stored[0]));
        } catch (IOException
                | InvalidPathException
                | ArrayIndexOutOfBoundsException goneOrOlderRelease) {
            return Optional.empty();
        }
    }

    private static String[] header(Path file) throws IOException {
        return Files.readString(file).lines().findFirst().orElse("").split(" ");
    }

    /// Forgets the end of a lease that nobody guards any more, so that no later agent counts on it.
    ///
    /// @param data the agents' data directory
    public static void forget(Path data) {
        try {
            Files.deleteIfExists(data.resolve("lease"));
        } catch (IOException stays) {
            LOG.warn("the end of an old lease could not be deleted: {}", stays.toString());
        }
    }

    /// Leaves the guard with the newest deadlines, or ends it when no worker is left.
    public void handOver(boolean workersLeft) {
        guard.ifPresent(_ -> timer.execute(this::store));
        timer.shutdown();
        try {
            timer.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        table.close();
        if (!workersLeft) {
            // Its children too, which would keep the guard's control group from being removed.
            guard.filter(Process::isAlive)
                    .ifPresent(shell -> {
                        new Signals().toGroup(shell.pid(), Signals.KILL);
                        shell.destroyForcibly();
                    });
        }
    }

    /// {@return milliseconds of the monotonic clock, which all agents of one boot share}
    public static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /// {@return an id of this boot of the machine}
    public static String bootId() {
        return ProcessStat.bootId();
    }

    /// {@return whether the guard stopped a worker at its time limit or deadline}
    public static boolean timedOut(Path data, WorkerKey key) {
        return Files.exists(data.resolve("workers/" + key.directoryName() + "/timed-out"));
    }

    /// {@return whether the guard killed a worker at the end of its lease}
    public static boolean expired(Path data, WorkerKey key) {
        return Files.exists(data.resolve("workers/" + key.directoryName() + "/lease-expired"));
    }

    /// Kills the processes of workers that an agent's journal does not know, as after its data
    /// directory was deleted or replaced by an older copy. The controller takes them for gone.
    public static void killUnknown(Path data, Set<WorkerKey> known) {
        String prefix = data.resolve("workers") + "/";
        Set<String> names =
                known.stream()
                        .flatMap(key -> Stream.of(key.directoryName(), mark(data, key)))
                        .collect(Collectors.toSet());
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            String mark = ProcessStat.environment(process.pid()).getOrDefault("STOKER_NOTIFY", "");
            String name =
                    mark.startsWith(prefix) ? mark.substring(prefix.length()).split("/", 2)[0] : "";
            if (!name.isEmpty()
                    && !names.contains(name)
                    && !process.equals(ProcessHandle.current())) {
                LOG.warn(
                        "killing process {} of worker {}, which {} does not know",
                        process.pid(),
                        name,
                        data);
                process.destroyForcibly();
            }
        }
    }

    /// {@return the name in a worker's variables} One that took over a spare has the spare's.
    private static String mark(Path data, WorkerKey key) {
        return WorkerDirectory.of(data.resolve("workers"), key)
                .spareName()
                .orElse(key.directoryName());
    }

    private void keepRunning() {
        try {
            if (tableFile.isEmpty()) {
                tableFile = Optional.of(table.open());
            }
            table.syncClock();
            if (guard.filter(Process::isAlive).isEmpty()) {
                boolean first = guard.isEmpty();
                guard = Optional.of(start(tableFile.get()));
                if (first) {
                    Periodic.schedule(timer, this::store, 0, RENEW_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException("the lease guard cannot start", failed);
        }
    }

    private synchronized void store() {
        String text = table.stored() + " " + guard.map(Process::pid).orElse(0L) + "\n";
        try {
            try {
                // In one step: whoever is frozen half way must not leave half a line.
                AtomicFile.of(data.resolve("lease")).write(text);
            } catch (IOException full) {
                // Overwriting needs no new block.
                try (var file = new RandomAccessFile(data.resolve("lease").toFile(), "rw")) {
                    file.writeBytes(text);
                    file.setLength(text.length());
                }
            }
            warned = false;
        } catch (IOException unwritten) {
            if (!warned) {
                LOG.warn(
                        "the end of this node's lease could not be written: {}",
                        unwritten.toString());
            }
            warned = true;
        }
    }

    private static String script() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(LeaseGuard.class.getResourceAsStream("guard.sh"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Process start(Path input) throws IOException {
        List<String> command = new ArrayList<>(cgroups.guardPrefix());
        command.addAll(
                List.of(
                        "setsid",
                        "bash",
                        "-c",
                        script(),
                        "stoker-guard",
                        data.toString(),
                        table.agent()));
        cgroups.parents().forEach(parent -> command.add(parent.toString()));
        ProcessBuilder shell = new ProcessBuilder(command).directory(Path.of("/").toFile());
        shell.environment().keySet().removeIf(name -> !name.equals("PATH"));
        // The script sleeps by reading from the pipe of its standard error.
        return shell.redirectInput(input.toFile()).redirectOutput(Redirect.DISCARD).start();
    }
}
