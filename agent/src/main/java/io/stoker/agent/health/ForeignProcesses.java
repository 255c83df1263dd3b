package io.stoker.agent.health;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Tells the processes of jobs from others. It finds mistakes, not a process that hides.
final class ForeignProcesses {
    private static final int MAX_ANCESTORS = 64;
    private static final int MAX_ENVIRONMENT_BYTES = 1 << 20;

    private ForeignProcesses() {}

    /// A process that cannot be seen, as from inside a container, is not called foreign.
    static boolean foreign(long pid) {
        Optional<ProcessHandle> process = ProcessHandle.of(pid);
        if (process.isEmpty() || read(pid, "comm").startsWith("nvidia-cuda-mps")) {
            return false;
        }
        for (int i = 0; i < MAX_ANCESTORS && process.isPresent(); i++) {
            long id = process.get().pid();
            if (id == ProcessHandle.current().pid()
                    || ("\0" + read(id, "environ")).contains("\0STOKER_JOB_ID=")) {
                return false;
            }
            process = process.get().parent();
        }
        return true;
    }

    private static String read(long pid, String file) {
        try (InputStream in = Files.newInputStream(Path.of("/proc", Long.toString(pid), file))) {
            return new String(in.readNBytes(MAX_ENVIRONMENT_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException goneOrHidden) {
            return "";
        }
    }
}
