package io.stoker.agent.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// The machine's own disk.
public final class LocalDisk implements Disk {
    /// Whole pages at once cost the kernel much less than one write for each chunk.
    private static final int WRITE_BYTES = 256 << 10;

    @Override
    public NewFile create(Path file) throws IOException {
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        return new NewFile() {
            private final ByteBuffer waiting = ByteBuffer.allocate(WRITE_BYTES);

            @Override
            public void write(ByteBuffer bytes) throws IOException {
                while (bytes.hasRemaining()) {
                    int length = Math.min(bytes.remaining(), waiting.remaining());
                    waiting.put(bytes.slice(bytes.position(), length));
                    bytes.position(bytes.position() + length);
                    if (!waiting.hasRemaining()) {
                        flush();
                    }
                }
            }

            private void flush() throws IOException {
                waiting.flip();
                while (waiting.hasRemaining()) {
                    channel.write(waiting);
                }
                waiting.clear();
            }

            @Override
            public void force() throws IOException {
                flush();
                channel.force(false);
            }

            @Override
            public void close() throws IOException {
                channel.close();
            }
        };
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }

    @Override
    public void deleteDirectory(Path directory) throws IOException {
        Files.deleteIfExists(directory);
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        }
    }
}
