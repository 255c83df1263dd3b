package io.stoker.protocol.files;

import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/// Sends the chunks of an upload that the receiver lacks.
///
/// | sender | receiver |
/// | --- | --- |
/// | `START`: the hashes of the next chunks | `READY`: a byte for each, 1 when it wants the chunk |
/// | `DATA`: each wanted chunk | |
/// | `END` | `EXIT`: the upload's id |
///
/// The receiver may say `FAILED` instead.
public final class ChunkSender {
    static final int BATCH = 16;
    static final int HASH_BYTES = 32;

    /// After [#add], at most so many of the newest chunks are still needed: the batch that is being
    /// sent, and the next, which is not full.
    static final int MAX_HELD = 2 * BATCH - 1;

    private final Frames frames;
    private final List<Chunk> batch = new ArrayList<>();
    private final StringBuilder allHashes = new StringBuilder();
    private Future<Long> sentBytes = CompletableFuture.completedFuture(0L);

    private record Chunk(String hash, FileRights.Call<ByteBuffer> bytes) {}

    public ChunkSender(Frames frames) {
        this.frames = frames;
    }

    /// @param bytes gives the chunk at the start of an array
    void add(String hash, FileRights.Call<ByteBuffer> bytes) throws IOException {
        allHashes.append(hash);
        batch.add(new Chunk(hash, bytes));
        if (batch.size() == BATCH) {
            flush();
        }
    }

    /// One batch is sent while the caller reads and hashes the next.
    private void flush() throws IOException {
        long before = sentBytes();
        List<Chunk> chunks = List.copyOf(batch);
        batch.clear();
        FutureTask<Long> task = new FutureTask<>(() -> before + send(chunks));
        sentBytes = task;
        Thread.startVirtualThread(task);
    }

    private long send(List<Chunk> chunks) throws IOException {
        byte[] hashes =
                HexFormat.of()
                        .parseHex(chunks.stream().map(Chunk::hash).collect(Collectors.joining()));
        frames.write(Frames.Type.START, hashes, hashes.length);
        byte[] wanted = expect(frames, Frames.Type.READY).bytes();
        long sent = hashes.length;
        for (int i = 0; i < Math.min(wanted.length, chunks.size()); i++) {
            if (wanted[i] != 0) {
                ByteBuffer bytes = chunks.get(i).bytes().run();
                frames.write(Frames.Type.DATA, bytes.array(), bytes.limit());
                sent += bytes.limit();
            }
        }
        return sent;
    }

    String finish() throws IOException {
        flush();
        sentBytes();
        frames.write(Frames.Type.END);
        return expect(frames, Frames.Type.EXIT).text();
    }

    /// {@return the hashes of all chunks so far}
    byte[] hashes() {
        return HexFormat.of().parseHex(allHashes);
    }

    /// Repeats an upload by its hashes alone. All batches go out before the first answer is read,
    /// which saves their round trips.
    ///
    /// @return its id; empty when the receiver lacks a chunk, and the tunnel is useless then
    static Optional<String> offer(Frames frames, ByteBuffer hashes) throws IOException {
        int batches = 0;
        for (ByteBuffer left = hashes.duplicate(); left.hasRemaining(); batches++) {
            byte[] batch = new byte[Math.min(left.remaining(), BATCH * HASH_BYTES)];
            left.get(batch);
            frames.write(Frames.Type.START, batch, batch.length);
        }
        frames.write(Frames.Type.END);
        for (; batches > 0; batches--) {
            for (byte wanted : expect(frames, Frames.Type.READY).bytes()) {
                if (wanted != 0) {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(expect(frames, Frames.Type.EXIT).text());
    }

    /// {@return the bytes of hashes and chunks that were sent} Waits for the batch under way.
    public long sentBytes() throws IOException {
        try {
            return sentBytes.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException known ? known : new IOException(failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /// {@return the next frame} A `FAILED` one becomes an exception with its text.
    public static Frames.Frame expect(Frames frames, Frames.Type type) throws IOException {
        return require(frames.read(), type);
    }

    public static Frames.Frame require(Frames.Frame frame, Frames.Type type) throws IOException {
        if (frame.type() != type) {
            throw frame.type() == Frames.Type.FAILED
                    ? new RefusedException(frame.text())
                    : new IOException(
                            "expected a frame %s, found %s".formatted(type, frame.type()));
        }
        return frame;
    }

    /// The other side answered with a failure.
    public static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }
}
