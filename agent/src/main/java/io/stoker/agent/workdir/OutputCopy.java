package io.stoker.agent.workdir;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.logs.LogFile;
import io.stoker.agent.os.BlockingCall;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Adds to a worker's output file what came after the wrapper that copies the log there had ended.
public record OutputCopy(WorkerDirectory directory) {
    /// Where the wrapper notes, during a stop, how much of the log it has copied.
    public static final String COPIED = "tmp/.copied";

    /// Has a line while the wrapper has not begun to copy the log.
    public static final String UNCOPIED = "tmp/.uncopied";

    private static final int PIECE_BYTES = 1 << 20;

    /// The file may be on a share that hangs.
    private static final long WRITE_MILLIS = 1_000;

    /// Records which file gets a worker's errors, for this agent or a later one.
    public void goesTo(Path file) throws IOException {
        Files.writeString(outputPath(), file.toString());
    }

    private Path outputPath() {
        return new LogFile(directory.path()).outputPath();
    }

    /// Appends the log of a worker that was killed before its wrapper began to copy, or else what
    /// other processes printed in the grace period, after the program had ended.
    public void finish() {
        Path copied = directory.path().resolve(COPIED);
        Path uncopied = directory.path().resolve(UNCOPIED);
        if (uncopied.toFile().length() > 0) {
            new BlockingCall<>(() -> appendRest(false)).await(WRITE_MILLIS);
        } else if (Files.exists(copied) && directory.stopped().isPresent()) {
            new BlockingCall<>(() -> appendRest(true)).await(WRITE_MILLIS);
        }
    }

    void explain(String line) {
        byte[] bytes = ("stoker: " + line + "\n").getBytes(StandardCharsets.UTF_8);
        new BlockingCall<>(() -> append(bytes)).await(WRITE_MILLIS);
    }

    /// @param begun whether the wrapper has copied a part
    private boolean appendRest(boolean begun) {
        Path copied = directory.path().resolve(COPIED);
        Path uncopied = directory.path().resolve(UNCOPIED);
        try (InputStream log = Files.newInputStream(directory.log())) {
            UserFiles files = directory.files();
            if (begun) {
                log.skipNBytes(Long.parseLong(files.text(copied, PIECE_BYTES).strip()));
            }
            files.access(() -> Files.deleteIfExists(copied));
            files.access(() -> Files.deleteIfExists(uncopied));
            byte[] piece = log.readNBytes(PIECE_BYTES);
            while (piece.length > 0 && append(piece)) {
                piece = log.readNBytes(PIECE_BYTES);
            }
            return true;
        } catch (IOException | NumberFormatException changedByTheJob) {
            return false;
        }
    }

    private boolean append(byte[] bytes) {
        try {
            String file = SmallFile.regularText(outputPath(), WorkerDirectory.MOST_FILE_BYTES);
            directory.files().write(Path.of(file), bytes, StandardOpenOption.APPEND);
            return true;
        } catch (IOException noFile) {
            return false;
        }
    }
}
