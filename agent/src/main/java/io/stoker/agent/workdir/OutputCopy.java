package io.stoker.agent.workdir;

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

    private static final String OUTPUT_PATH = "output-path";
    private static final int PIECE_BYTES = 1 << 20;

    /// The file may be on a share that hangs.
    private static final long WRITE_MILLIS = 1_000;

    /// Records which file gets a worker's errors, for this agent or a later one.
    public void goesTo(Path file) throws IOException {
        Files.writeString(directory.path().resolve(OUTPUT_PATH), file.toString());
    }

    /// Appends what other processes printed in the grace period, after the program had ended.
    public void finish() {
        Path copied = directory.path().resolve(COPIED);
        if (directory.stopped().isPresent() && Files.exists(copied)) {
            new BlockingCall<>(() -> appendRest(copied)).await(WRITE_MILLIS);
        }
    }

    void explain(String line) {
        byte[] bytes = ("stoker: " + line + "\n").getBytes(StandardCharsets.UTF_8);
        new BlockingCall<>(() -> append(bytes)).await(WRITE_MILLIS);
    }

    private boolean appendRest(Path copied) {
        try (InputStream log = Files.newInputStream(directory.log())) {
            log.skipNBytes(Long.parseLong(directory.files().text(copied, PIECE_BYTES).strip()));
            directory.files().access(() -> Files.deleteIfExists(copied));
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
            String file =
                    SmallFile.regularText(
                            directory.path().resolve(OUTPUT_PATH), WorkerDirectory.MOST_FILE_BYTES);
            directory.files().write(Path.of(file), bytes, StandardOpenOption.APPEND);
            return true;
        } catch (IOException noFile) {
            return false;
        }
    }
}
