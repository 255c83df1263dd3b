package io.stoker.agent.pipe;

import io.stoker.agent.os.Descriptor;
import io.stoker.model.interactive.Streams;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.TreeSet;

/// The part of one output stream that a client has not confirmed yet, in files that are named after
/// the offset of their first byte. The newest file always stays, because it tells a later agent the
/// stream's length. Not thread-safe.
final class Spool {

    private static final int FILE_BYTES = 4 << 20;

    /// With more than this, the program has to wait for the client.
    private static final int MAX_BYTES = 4 * FILE_BYTES;

    private static final int READ_BYTES = 256 << 10;

    private final Path pipe;
    private final TreeSet<Long> starts = new TreeSet<>();
    private long end;

    /// @param pipe the stream's named pipe, beside which the files are
    Spool(Path pipe) throws IOException {
        this.pipe = pipe;
        String prefix = pipe.getFileName() + ".";
        try (DirectoryStream<Path> files = Files.newDirectoryStream(pipe.getParent())) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (name.startsWith(prefix) && name.matches("\\w+\\.\\d{1,18}")) {
                    starts.add(Long.valueOf(name.substring(prefix.length())));
                }
            }
        }
        end = starts.isEmpty() ? 0 : starts.last() + Files.size(file(starts.last()));
    }

    Path pipe() {
        return pipe;
    }

    /// {@return the length of the whole stream so far}
    long end() {
        return end;
    }

    boolean isFull() {
        return !starts.isEmpty() && end - starts.first() >= MAX_BYTES;
    }

    /// Moves what a pipe holds to the end. The kernel does that in one step, so an agent that is
    /// killed meanwhile loses nothing.
    ///
    /// @return whether there was anything
    boolean take(Descriptor from) throws IOException {
        Path last = lastFile();
        long bytes = from.moveTo(last, end - starts.last());
        end += bytes;
        return bytes > 0;
    }

    /// Moves a file to the end, if it exists.
    void take(Path rest) throws IOException {
        if (Files.exists(rest) && Files.size(rest) > 0) {
            Files.move(rest, file(end), StandardCopyOption.ATOMIC_MOVE);
            starts.add(end);
            end += Files.size(file(end));
        }
    }

    private Path lastFile() throws IOException {
        if (starts.isEmpty() || end - starts.last() >= FILE_BYTES) {
            Files.createFile(file(end));
            starts.add(end);
        }
        return file(starts.last());
    }

    /// {@return some bytes from this offset on; none at the end}
    byte[] read(long offset) throws IOException {
        if (offset == end) {
            return new byte[0];
        }
        Long start = starts.floor(offset);
        if (start == null || offset > end) {
            throw new IOException(
                    "its output was dropped, because no command read it for %d minutes"
                            .formatted(Streams.TIMEOUT.toMinutes()));
        }
        try (FileChannel file = FileChannel.open(file(start), StandardOpenOption.READ)) {
            var bytes =
                    ByteBuffer.allocate(Math.clamp(file.size() - (offset - start), 1, READ_BYTES));
            if (file.read(bytes, offset - start) < bytes.capacity()) {
                throw new IOException(file(start) + " is shorter than what was written to it");
            }
            return bytes.array();
        }
    }

    /// Deletes the files that end before this offset.
    void release(long offset) throws IOException {
        while (starts.size() > 1 && starts.higher(starts.first()) instanceof Long next) {
            if (next > offset) {
                return;
            }
            Files.deleteIfExists(file(starts.removeFirst()));
        }
    }

    private Path file(long start) {
        return pipe.resolveSibling(pipe.getFileName() + "." + start);
    }
}
