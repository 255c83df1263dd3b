package io.stoker.agent.workdir;

import java.io.IOException;
import java.nio.file.Files;

/// Names a kill for memory in a worker's log and in its user's output file.
public final class MemoryKillNote {
    private static final String IGNORED = "memory-kills-ignored";

    private MemoryKillNote() {}

    /// Records that the worker may succeed after such a kill, for this agent or a later one.
    public static void ignore(WorkerDirectory directory) throws IOException {
        Files.writeString(directory.path().resolve(IGNORED), "");
    }

    public static boolean isIgnored(WorkerDirectory directory) {
        return Files.exists(directory.path().resolve(IGNORED));
    }

    public static void write(WorkerDirectory directory, String line) {
        directory.explain(line);
        new OutputCopy(directory).explain(line);
    }
}
