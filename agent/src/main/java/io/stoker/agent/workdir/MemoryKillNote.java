package io.stoker.agent.workdir;

import io.stoker.agent.os.BlockingCall;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Names a kill for memory in a worker's log and in its user's output file. The wrapper that copies
/// the log there has ended when the agent learns of the kill.
public final class MemoryKillNote {
    private static final String OUTPUT_PATH = "output-path";
    private static final long WRITE_MILLIS = 1_000;

    private MemoryKillNote() {}

    /// Records which file gets a worker's errors, for this agent or a later one.
    public static void copyTo(WorkerDirectory directory, Path file) throws IOException {
        Files.writeString(directory.path().resolve(OUTPUT_PATH), file.toString());
    }

    public static void write(WorkerDirectory directory, String line) {
        directory.explain(line);
        // The file may be on a share that hangs.
        new BlockingCall<>(() -> append(directory, line)).await(WRITE_MILLIS);
    }

    private static boolean append(WorkerDirectory directory, String line) {
        try {
            String file =
                    SmallFile.regularText(
                            directory.path().resolve(OUTPUT_PATH), WorkerDirectory.MOST_FILE_BYTES);
            directory
                    .files()
                    .write(
                            Path.of(file),
                            ("stoker: " + line + "\n").getBytes(StandardCharsets.UTF_8),
                            StandardOpenOption.APPEND);
            return true;
        } catch (IOException noFile) {
            return false;
        }
    }
}
