package io.stoker.agent.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends a node's workers at the end of its lease when its agent cannot: it was killed, or is
/// frozen. After the lease the cluster gives the node's GPUs away and starts the jobs again
/// elsewhere, and no job may run twice.
///
/// The agent writes down again and again when its lease ends. A small shell program, which outlives
/// it, reads that twice a second, and more often near that end. While the agent runs it leaves
/// everything to it; when the next agent has taken over it ends.
public final class LeaseGuard {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseGuard.class);
    private static final long RENEW_MILLIS = 500;

    /// How much earlier than the agent would: the guard looks only now and then.
    private static final long EARLY_MILLIS = 700;

    /// Longer than any lease: a node without one wrote down an end that never comes.
    private static final long LONGEST_MILLIS = 24 * 3_600_000L;

    private static final String TEXT =
            """
            data=$1; agent=$2; began=$3; pause=0.5; mark="STOKER_NOTIFY=$data/workers/"
            runs() {
              read -r stat < "/proc/$agent/stat" || return 1
              set -- ${stat##*) }
              [ "${20}" = "$began" ] && [ "$1" != T ] && [ "$1" != t ] && [ "$1" != Z ]
            }
            while [ -d "$data/workers" ] && [ -e "$data/lease" ] && sleep "$pause"; do
              read -r owner end < "$data/lease" || continue
              [ "$owner" = "$agent.$began" ] || exit 0
              read -r up _ < /proc/uptime
              up=${up%.*}${up#*.}; pause=0.5
              [ "$up" -lt "$end" ] && continue
              # The agent is about to end them. Should it die first, half a second is too long.
              [ "$up" -lt "$((end + 100))" ] && pause=0.05
              runs && continue
              # First whole groups, shims included: none of them shall tell of an exit code.
              for pid in "$data"/workers/*/pid "$data"/workers/*/steps/*/pid; do
                [ -e "${pid%pid}exit" ] && continue
                read -r shim _ < "$pid" || continue
                grep -Fqs "$mark" "/proc/$shim/environ" && kill -KILL "-$shim"
              done
              # Then those that left their groups, and what these started meanwhile.
              for again in 1 2 3; do
                for found in $(grep -Fls "$mark" /proc/[0-9]*/environ); do
                  found=${found#/proc/}; kill -KILL "${found%/environ}"
                done
              done
              exit 0
            done
            """;

    private final Path data;
    private final LongSupplier leftMillis;
    private final ProcessStat self;
    private final List<String> prefix;
    private Optional<Process> guard = Optional.empty();

    private LeaseGuard(Path data, LongSupplier leftMillis, ProcessStat self, List<String> prefix) {
        this.prefix = prefix;
        this.data = data;
        this.leftMillis = leftMillis;
        this.self = self;
    }

    /// Guards the lease of an agent from now on.
    ///
    /// @param data the agent's data directory
    /// @param leftMillis time until its workers must be gone, as of now
    /// @param timer runs short tasks
    /// @param prefix words before the guard's command, which take it out of the agent's service
    /// @throws IllegalStateException where there is no `/proc`
    public static LeaseGuard begin(
            Path data,
            LongSupplier leftMillis,
            ScheduledExecutorService timer,
            List<String> prefix) {
        ProcessStat self =
                ProcessStat.of(ProcessHandle.current().pid())
                        .orElseThrow(() -> new IllegalStateException("this host has no /proc"));
        LeaseGuard guard = new LeaseGuard(data, leftMillis, self, prefix);
        timer.scheduleWithFixedDelay(guard::renew, 0, RENEW_MILLIS, TimeUnit.MILLISECONDS);
        return guard;
    }

    /// {@return how long the workers of the agent before this one may still run, in milliseconds;
    /// empty when nobody guarded its lease}
    ///
    /// @param data the agents' data directory
    public static OptionalLong leftMillis(Path data) {
        try {
            String[] words = Files.readString(data.resolve("lease")).strip().split(" ");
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
        guard.ifPresent(shell -> {
            // Its `sleep` too, which would keep the guard's control group from being removed.
            List<ProcessHandle> children = shell.children().toList();
            shell.destroy();
            children.forEach(ProcessHandle::destroy);
        });
    }

    private synchronized void renew() {
        try {
            long hundredths = uptimeHundredths() + (leftMillis.getAsLong() - EARLY_MILLIS) / 10;
            // In one step: whoever is frozen half way must not leave half a line.
            Path next = data.resolve("lease.next");
            Files.writeString(next, owner() + " " + hundredths + "\n");
            Files.move(next, data.resolve("lease"), StandardCopyOption.ATOMIC_MOVE);
            if (guard.filter(Process::isAlive).isEmpty()) {
                guard = Optional.of(start());
            }
        } catch (IOException unwritten) {
            LOG.warn("the end of this node's lease could not be written: {}", unwritten.toString());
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
                                TEXT,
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
