package io.stoker.protocol.files;

import io.stoker.model.edge.Frames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Stores what a [ChunkSender] sends.
final class ChunkReceiver {
    /// Chunks that are checked and synced at once.
    private static final int WRITERS = 8;

    private final UploadStore store;
    private final Path folder;
    private final Frames frames;
    private final Set<Path> pinned;
    private final ByteArrayOutputStream list = new ByteArrayOutputStream();
    private final Semaphore writers = new Semaphore(WRITERS);
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    private final Map<Path, Long> sizes = new HashMap<>();
    private long bytes;

    /// @param pinned gets the chunks that no sweep may delete meanwhile
    ChunkReceiver(UploadStore store, Path folder, Frames frames, Set<Path> pinned) {
        this.store = store;
        this.folder = folder;
        this.frames = frames;
        this.pinned = pinned;
    }

    /// {@return the hashes of all chunks, which are on disk by then}
    byte[] receive() throws IOException {
        try {
            for (Frames.Frame frame = frames.read();
                    frame.type() != Frames.Type.END && failure.get() == null;
                    frame = frames.read()) {
                batch(ChunkSender.require(frame, Frames.Type.START).bytes());
            }
        } finally {
            writers.acquireUninterruptibly(WRITERS);
        }
        IOException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
        return list.toByteArray();
    }

    private void batch(byte[] offer) throws IOException {
        if (offer.length % ChunkSender.HASH_BYTES != 0
                || offer.length > ChunkSender.BATCH * ChunkSender.HASH_BYTES) {
            throw new IOException(
                    "expected at most %d hashes, found %d bytes"
                            .formatted(ChunkSender.BATCH, offer.length));
        }
        list.write(offer);
        List<Path> chunks = UploadStore.chunks(folder, offer);
        byte[] wanted = new byte[chunks.size()];
        for (int i = 0; i < wanted.length; i++) {
            Path chunk = chunks.get(i);
            if (!sizes.containsKey(chunk)) {
                long size = store.pin(chunk, pinned);
                sizes.put(chunk, size);
                wanted[i] = (byte) (size == 0 ? 1 : 0);
            }
        }
        frames.write(Frames.Type.READY, wanted, wanted.length);
        for (int i = 0; i < wanted.length; i++) {
            Path chunk = chunks.get(i);
            if (wanted[i] != 0) {
                byte[] data = ChunkSender.expect(frames, Frames.Type.DATA).bytes();
                sizes.put(chunk, (long) data.length);
                write(chunk, data);
            }
            // Tiny chunks count as usual ones, which bounds their number.
            bytes += Math.max(ChunkOutput.MIN_BYTES, sizes.getOrDefault(chunk, 0L));
            if (bytes > store.limits().uploadBytes()) {
                throw new IOException(
                        "expected at most %d MiB, found more; list large files in .gitignore, and keep data on a shared file system"
                                .formatted(store.limits().uploadBytes() >> 20));
            }
        }
    }

    private void write(Path chunk, byte[] data) throws IOException {
        store.reserve(chunk, data.length);
        writers.acquireUninterruptibly();
        Thread.startVirtualThread(() -> {
            try {
                if (!chunk.endsWith(UploadStore.hash(data))) {
                    throw new IOException("a chunk does not match its hash; try again");
                }
                UploadStore.write(chunk, data);
            } catch (IOException failed) {
                failure.compareAndSet(null, failed);
            } finally {
                store.written(chunk);
                writers.release();
            }
        });
    }
}
