package io.stoker.agent.store.disk;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// A new file whose full blocks bypass the page cache (`O_DIRECT`). One block is written while the
/// caller fills the next. For one thread.
///
/// Filling new pages of the cache can cost more CPU than hashing does, above all in a virtual
/// machine, and it evicts the jobs' data. An ordinary channel writes the last, partial block, and
/// whatever the file system does not take directly.
final class DirectFile implements Disk.NewFile {
    static final int BLOCK_BYTES = 1 << 20;

    /// A multiple of every page size and sector size in use.
    private static final int ALIGNMENT = 64 << 10;

    private final FileChannel channel;
    private final Opener opener;
    private final Arena memory = Arena.ofShared();
    private ByteBuffer filling = block();
    private ByteBuffer writing = block().limit(0);
    private Future<Integer> written = CompletableFuture.completedFuture(0);
    private @Nullable AsynchronousFileChannel direct;

    /// The offset of `filling` in the file.
    private long offset;

    /// Opens the file a second time, for direct writes.
    interface Opener {
        AsynchronousFileChannel open() throws IOException;
    }

    /// @param channel of the empty file
    DirectFile(FileChannel channel, Opener opener) {
        this.channel = channel;
        this.opener = opener;
    }

    static DirectFile create(Path file) throws IOException {
        return new DirectFile(
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                () -> AsynchronousFileChannel.open(file, StandardOpenOption.WRITE, directOption()));
    }

    /// By name, since javac warns of every use of this class, and no annotation suppresses that.
    private static OpenOption directOption() throws IOException {
        try {
            return (OpenOption)
                    Class.forName("com.sun.nio.file.ExtendedOpenOption")
                            .getField("DIRECT")
                            .get(null);
        } catch (ReflectiveOperationException absent) {
            throw new IOException("this Java runtime has no direct I/O", absent);
        }
    }

    private ByteBuffer block() {
        return memory.allocate(BLOCK_BYTES, ALIGNMENT).asByteBuffer();
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int length = Math.min(bytes.remaining(), filling.remaining());
            filling.put(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
            if (!filling.hasRemaining()) {
                startBlock();
            }
        }
    }

    private void startBlock() throws IOException {
        finishBlock();
        if (offset == 0) {
            try {
                direct = opener.open();
            } catch (IOException | UnsupportedOperationException unsupported) {
                direct = null;
            }
        }
        ByteBuffer full = filling.flip();
        filling = writing.clear();
        writing = full;
        written =
                direct == null
                        ? CompletableFuture.completedFuture(0)
                        : direct.write(full.duplicate(), offset);
        offset += BLOCK_BYTES;
    }

    private void finishBlock() throws IOException {
        if (!writing.hasRemaining()) {
            return;
        }
        try {
            writing.position(written.get());
        } catch (ExecutionException refused) {
            // A full or failing disk also fails the ordinary write, which reports it.
            closeDirect();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the agent is being stopped");
        }
        writeCached(writing, offset - BLOCK_BYTES);
    }

    private void writeCached(ByteBuffer block, long blockOffset) throws IOException {
        while (block.hasRemaining()) {
            channel.write(block, blockOffset + block.position());
        }
    }

    /// The partial block stays in its buffer and is written again when it is full, so that direct
    /// writes stay aligned.
    @Override
    public void force() throws IOException {
        finishBlock();
        writeCached(filling.duplicate().flip(), offset);
        channel.force(false);
    }

    /// Returns when no write uses the buffers any more.
    private void closeDirect() throws IOException {
        if (direct != null) {
            direct.close();
            direct = null;
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            closeDirect();
        } finally {
            if (memory.scope().isAlive()) {
                memory.close();
            }
        }
    }
}
