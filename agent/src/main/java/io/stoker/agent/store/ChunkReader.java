package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ChunkCodec;
import io.stoker.agent.store.chunk.ChunkIndex;
import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.chunk.ContentHash;
import io.stoker.agent.store.chunk.ContentId;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads chunks back and makes sure that they are what they are called. For one thread.
final class ChunkReader implements AutoCloseable {
    private final JobChunks chunks;
    private final ContentHash hash = new ContentHash();
    private final ChunkCodec codec;
    private byte[] stored = new byte[ChunkSizes.DEFAULT.most()];
    private byte[] bytes = new byte[ChunkSizes.DEFAULT.most()];

    ChunkReader(JobChunks chunks) {
        this.chunks = chunks;
        this.codec = new ChunkCodec(1, 0);
    }

    /// {@return the chunk, from the start of an array on that the next call uses again}
    ///
    /// @throws MissingChunkException when it is not there, or not what it should be
    byte[] read(ContentId id, int length) throws IOException {
        stored(id, length);
        return bytes;
    }

    /// {@return the chunk as it is stored, valid until the next call}
    ///
    /// @throws MissingChunkException when it is not there, or not what it should be
    ByteBuffer stored(ContentId id, int length) throws IOException {
        if (length > bytes.length) {
            stored = new byte[length];
            bytes = new byte[length];
        }
        ChunkIndex.Place place = chunks.read(id, stored);
        if (!isWhole(id, length, place)) {
            chunks.disown(id, place);
            throw new MissingChunkException(id);
        }
        return ByteBuffer.wrap(stored, 0, place.storedLength());
    }

    private boolean isWhole(ContentId id, int length, ChunkIndex.Place place) {
        if (place.length() != length) {
            return false;
        }
        try {
            codec.unpack(stored, place.storedLength(), bytes, length);
        } catch (IOException damaged) {
            return false;
        }
        return hash.of(bytes, 0, length).equals(id);
    }

    @Override
    public void close() {
        codec.close();
    }
}
