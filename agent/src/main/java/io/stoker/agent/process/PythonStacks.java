package io.stoker.agent.process;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.os.ProcessStat;
import io.stoker.agent.os.Signals;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Reads the stacks of a worker's Python processes, which go on. Each has registered Python's
/// `faulthandler` in the job's `sitecustomize`, with an unlinked file for its answer.
public final class PythonStacks {
    /// A real-time signal, as in `sitecustomize`.
    private static final int SIGNAL = 61;

    private static final String FILE = ".stoker-stack (deleted)";
    private static final int MAX_PROCESSES = 256;
    private static final int MAX_BYTES = 16_384;

    /// The file keeps all earlier answers.
    private static final int MAX_FILE_BYTES = 16 << 20;

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final long POLL_MILLIS = 20;

    /// @param rank the process's `RANK`; empty without one
    /// @param text innermost call first; empty if the process did not answer
    public record Stack(String rank, long pid, String text) {}

    private PythonStacks() {}

    static List<Stack> of(LiveWorker worker) throws IOException {
        WorkerProcesses all = WorkerProcesses.of(worker);
        UserFiles user = worker.directory().files();
        var files = new HashSet<Object>();
        var asked = new ArrayList<Asked>();
        for (ProcessStat process : all.ranks(SIGNAL).stream().flatMap(all::tree).toList()) {
            if (asked.size() < MAX_PROCESSES) {
                ask(process, user, files).ifPresent(asked::add);
            }
        }
        awaitAnswers(asked);
        return asked.stream()
                .map(one ->
                        new Stack(
                                worker.memory().environment(one.pid()).getOrDefault("RANK", ""),
                                one.pid(),
                                one.answer()))
                .toList();
    }

    /// A forked child, such as a data loader's, shares its parent's file, and is left out.
    private static Optional<Asked> ask(ProcessStat process, UserFiles user, Set<Object> files) {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
            if (!(open.filter(PythonStacks::isAnswerFile).findFirst().orElse(null)
                            instanceof Path file)
                    || !ProcessStat.catches(process.pid(), SIGNAL)) {
                return Optional.empty();
            }
            BasicFileAttributes before = Files.readAttributes(file, BasicFileAttributes.class);
            return files.add(before.fileKey())
                            && process.alive()
                            && new Signals().toProcess(process.pid(), SIGNAL)
                    ? Optional.of(
                            new Asked(
                                    process.pid(),
                                    user,
                                    file,
                                    (int) Math.min(MAX_FILE_BYTES, before.size())))
                    : Optional.empty();
        } catch (IOException | UncheckedIOException ended) {
            return Optional.empty();
        }
    }

    private static boolean isAnswerFile(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().endsWith(FILE);
        } catch (IOException closed) {
            return false;
        }
    }

    /// An answer has no end mark, so it is whole once it has stopped growing.
    private static void awaitAnswers(List<Asked> asked) throws InterruptedIOException {
        List<String> before = List.of();
        for (long waited = 0; !asked.isEmpty() && waited < TIMEOUT_MILLIS; waited += POLL_MILLIS) {
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException closing) {
                throw new InterruptedIOException("the agent is shutting down");
            }
            List<String> now = asked.stream().map(Asked::answer).toList();
            if (now.equals(before) && !now.contains("")) {
                return;
            }
            before = now;
        }
    }

    /// The job can put any file behind the descriptor, so it is read with the job's rights.
    private record Asked(long pid, UserFiles user, Path file, int from) {
        String answer() {
            try {
                byte[] all = user.read(file, MAX_FILE_BYTES);
                return new String(
                        all, from, Math.min(MAX_BYTES, all.length - from), StandardCharsets.UTF_8);
            } catch (IOException | IndexOutOfBoundsException ended) {
                return "";
            }
        }
    }
}
