package io.stoker.agent.workdir;

import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The file that says how much disk a worker may fill, and later that it filled more. It has its
/// full size from the start: a full disk still takes the reason why a worker was ended.
///
/// @param file where it is
public record DiskNote(Path file) {
    private static final int BYTES = 512;
    private static final String LIMIT = "limit ";
    private static final String OVER = "over ";

    public static DiskNote of(WorkerDirectory directory) {
        return new DiskNote(directory.path().resolve("disk"));
    }

    /// @param limitMib how much its folder may hold, 0 for what the disk does
    public void begin(long limitMib) throws IOException {
        Files.writeString(file, padded(LIMIT + limitMib));
    }

    /// {@return how much its folder may hold in MiB, 0 for what the disk does}
    public long limitMib() {
        return read(LIMIT)
                .filter(text -> text.matches("\\d{1,18}"))
                .map(Long::parseLong)
                .orElse(0L);
    }

    /// The worker filled more.
    public void over(String why) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.write(padded(OVER + why).getBytes(StandardCharsets.US_ASCII));
        }
    }

    /// {@return why it was ended, when it filled more than it may}
    public Optional<String> why() {
        return read(OVER);
    }

    private Optional<String> read(String beginning) {
        try {
            return Optional.of(SmallFile.regularText(file, WorkerDirectory.MOST_FILE_BYTES))
                    .filter(text -> text.startsWith(beginning))
                    .map(text -> text.substring(beginning.length()).strip());
        } catch (IOException absent) {
            return Optional.empty();
        }
    }

    private static String padded(String text) {
        return text + " ".repeat(Math.max(0, BYTES - text.length() - 1)) + "\n";
    }
}
