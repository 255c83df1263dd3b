package io.stoker.agent.process;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.core.WorkerLimits;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.Periodic;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends a node's workers at the end of its lease when its agent cannot: it was killed, or is
/// frozen. After the lease the cluster gives the node's GPUs away and starts the jobs again
/// elsewhere, and no job may run twice.
///
/// The agent writes down again and again when its lease ends, and the [WorkerLimits] of its
/// workers. A small shell program (`guard.sh`), which outlives it, reads that twice a second, and
/// more often near that end. While the agent runs it leaves everything to it; when the next agent
/// has taken over it ends.
public final class LeaseGuard {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseGuard.class);
    private static final long RENEW_MILLIS = 500;

    /// How much earlier than the agent would: the guard looks only now and then.
    private static final long EARLY_MILLIS = 700;

    /// Longer than any lease: a node without one wrote down an end that never comes.
    private static final long LONGEST_MILLIS = 24 * 3_600_000L;

    /// What the guard enforces, on the clock of [#now].
    public record Deadlines(long leaseEndsAt, Map<WorkerKey, WorkerLimits> limits) {}

    private final Path data;
    private final Supplier<Deadlines> deadlines;
    private final ProcessStat self;
    private final List<String> prefix;
    private Optional<Process> guard = Optional.empty();
    private boolean ended;
    private boolean warned;

    private LeaseGuard(
            Path data, Supplier<Deadlines> deadlines, ProcessStat self, List<String> prefix) {
        this.prefix = prefix;
        this.data = data;
        this.deadlines = deadlines;
        this.self = self;
    }

    /// Guards the lease of an agent from now on.
    ///
    /// @param data the agent's data directory
    /// @param deadlines the newest ones
    /// @param timer runs short tasks
    /// @param prefix words before the guard's command, which take it out of the agent's service
    /// @throws IllegalStateException where there is no `/proc`
    public static LeaseGuard begin(
            Path data,
            Supplier<Deadlines> deadlines,
            ScheduledExecutorService timer,
            List<String> prefix) {
        ProcessStat self =
                ProcessStat.of(ProcessHandle.current().pid())
                        .orElseThrow(() -> new IllegalStateException("this host has no /proc"));
        LeaseGuard guard = new LeaseGuard(data, deadlines, self, prefix);
        Periodic.schedule(timer, guard::renew, 0, RENEW_MILLIS, TimeUnit.MILLISECONDS);
        return guard;
    }

    /// {@return how long the workers of the agent before this one may still run, in milliseconds;
    /// empty when nobody guarded its lease}
    ///
    /// @param data the agents' data directory
    public static OptionalLong leftMillis(Path data) {
        try {
            String[] words = Files.readString(data.resolve("lease")).strip().split("\\s");
            long left = (Long.parseLong(words[1]) - uptimeHundredths()) * 10 + EARLY_MILLIS;
            return OptionalLong.of(Math.min(left, LONGEST_MILLIS));
        } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException none) {
            return OptionalLong.empty();
        }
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

    /// No workers are left: there is nothing to guard.
    public synchronized void end() {
        ended = true;
        guard.ifPresent(shell -> {
            // Its `sleep` too, which would keep the guard's control group from being removed.
            List<ProcessHandle> children = shell.children().toList();
            shell.destroy();
            children.forEach(ProcessHandle::destroy);
        });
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

    /// Writes the newest deadlines.
    ///
    /// @return whether that worked
    public synchronized boolean renew() {
        try {
            String text = text(deadlines.get(), uptimeHundredths(), now());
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
            if (!ended && guard.filter(Process::isAlive).isEmpty()) {
                guard = Optional.of(start());
            }
            warned = false;
            return true;
        } catch (IOException unwritten) {
            if (!warned) {
                LOG.warn(
                        "the end of this node's lease could not be written: {}",
                        unwritten.toString());
            }
            warned = true;
            return false;
        }
    }

    private String text(Deadlines newest, long uptime, long now) {
        LongUnaryOperator onUptime = at -> uptime + at / 10 - now / 10;
        long end = onUptime.applyAsLong(newest.leaseEndsAt()) - EARLY_MILLIS / 10;
        StringBuilder text = new StringBuilder(owner() + " " + end + "\n");
        newest.limits()
                .forEach((key, limits) -> {
                    long term = onUptime.applyAsLong(limits.stopAt());
                    text.append(mark(data, key))
                            .append(' ')
                            .append(end + limits.extraMillis() / 10)
                            .append(' ')
                            .append(term)
                            .append(' ')
                            .append(term + limits.graceMillis() / 10)
                            .append('\n');
                });
        return text.toString();
    }

    static String script() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(LeaseGuard.class.getResourceAsStream("guard.sh"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String owner() {
        return self.pid() + "." + self.startTicks();
    }

    private Process start() throws IOException {
        ProcessBuilder shell =
                new ProcessBuilder(
                        List.of(
                                "setsid",
                                "/bin/sh",
                                "-c",
                                script(),
                                "stoker-guard",
                                data.toString(),
                                Long.toString(self.pid()),
                                Long.toString(self.startTicks())));
        shell.command(Stream.concat(prefix.stream(), shell.command().stream()).toList());
        shell.environment().keySet().removeIf(name -> !name.equals("PATH"));
        return shell.redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }

    /// {@return time since the machine started, hundredths of a second: the one clock that the
    /// agent and a shell share and nobody sets}
    private static long uptimeHundredths() throws IOException {
        String text = Files.readString(Path.of("/proc/uptime"));
        return Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", ""));
    }
}
