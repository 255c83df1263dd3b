package io.stoker.agent.health;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Tells the processes of jobs from others. It finds mistakes, not a process that hides.
final class ForeignProcesses {
    private static final int MAX_ANCESTORS = 64;
    private static final int MAX_ENVIRONMENT_BYTES = 1 << 20;

    /// The control group of the SSH sessions that have joined a worker.
    private static final Pattern LOGIN = Pattern.compile("(?m)/stoker[^/\\n]*/[\\d.]+/login$");

    private ForeignProcesses() {}

    /// A process that cannot be seen, as from inside a container, is not called foreign.
    static boolean foreign(long pid) {
        Optional<ProcessHandle> process = ProcessHandle.of(pid);
        if (process.isEmpty() || read(pid, "comm").startsWith("nvidia-cuda-mps")) {
            return false;
        }
        List<Long> ancestors =
                Stream.iterate(
                                process,
                                Optional::isPresent,
                                one -> one.flatMap(ProcessHandle::parent))
                        .limit(MAX_ANCESTORS)
                        .map(one -> one.orElseThrow().pid())
                        .toList();
        // Environments last: reading that of a worker which hangs can block.
        return !ancestors.contains(ProcessHandle.current().pid())
                && !LOGIN.matcher(read(pid, "cgroup")).find()
                && ancestors.reversed().stream()
                        .noneMatch(id -> ("\0" + read(id, "environ")).contains("\0STOKER_JOB_ID="));
    }

    static String read(long pid, String file) {
        try (InputStream in = Files.newInputStream(Path.of("/proc", Long.toString(pid), file))) {
            return new String(in.readNBytes(MAX_ENVIRONMENT_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException goneOrHidden) {
            return "";
        }
    }
}
