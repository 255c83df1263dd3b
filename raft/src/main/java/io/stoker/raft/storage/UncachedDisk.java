package io.stoker.raft.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Reads slowly, and past the page cache, which would hide what the disk holds. For one thread.
final class UncachedDisk implements Disk {

    /// Direct reads need their size and their memory aligned to the file system's blocks.
    private static final int CHUNK_BYTES = 256 << 10;

    /// At most 10 MiB/s, so that the log's syncs do not wait behind these reads.
    private static final long PAUSE_MILLIS = 25;

    private final ByteBuffer buffer =
            ByteBuffer.allocateDirect(2 * CHUNK_BYTES)
                    .alignedSlice(CHUNK_BYTES)
                    .slice(0, CHUNK_BYTES);
    private long bytes;

    /// {@return bytes that were read since the last call}
    long takeBytes() {
        long read = bytes;
        bytes = 0;
        return read;
    }

    @Override
    public void copy(Path file, OutputStream out) throws IOException {
        try (FileChannel channel = open(file)) {
            buffer.clear();
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int count = channel.read(buffer);
                    count > 0;
                    count = channel.read(buffer.clear())) {
                buffer.get(0, chunk, 0, count);
                out.write(chunk, 0, count);
                bytes += count;
                if (count < CHUNK_BYTES) {
                    return;
                }
                // The log may grow past its zeros during a pause, which would look like a gap.
                if (buffer.getLong(CHUNK_BYTES - Long.BYTES) != 0) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
                }
            }
        }
    }

    private static FileChannel open(Path file) throws IOException {
        try {
            if (CHUNK_BYTES % Files.getFileStore(file).getBlockSize() == 0) {
                // The compiler warns of this class by name, and no annotation stops that.
                Object direct =
                        Class.forName("com.sun.nio.file.ExtendedOpenOption")
                                .getField("DIRECT")
                                .get(null);
                return FileChannel.open(file, StandardOpenOption.READ, (OpenOption) direct);
            }
        } catch (IOException
                | ReflectiveOperationException
                | UnsupportedOperationException noDirectReads) {
            // As on tmpfs.
        }
        return FileChannel.open(file);
    }
}
