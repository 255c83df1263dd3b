package io.stoker.agent.store.chunk;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Makes chunks shorter and whole again. What does not get shorter is stored as it is, which its
/// length tells. For one thread; holds memory outside the heap until it is closed.
public final class ChunkCodec implements AutoCloseable {
    /// Chunks that are stored as they are after one that gained little, before the next try.
    private static final int MAX_SKIPPED = 63;

    private final ZstdCompressCtx compressor;
    private final ZstdDecompressCtx decompressor = new ZstdDecompressCtx();
    private final byte[] shorter;
    private int pause;
    private int skipped;

    /// @param most the longest chunk there will be
    public ChunkCodec(int level, int most) {
        this.compressor = new ZstdCompressCtx().setLevel(level);
        this.shorter = new byte[(int) Zstd.compressBound(most)];
    }

    /// {@return what to store; valid until the next call} Compression is slower than a disk, so it
    /// is tried ever more rarely while it saves less than two thirds. It saves up to half of
    /// trained weights, at 200 to 700 MiB a second.
    public ByteBuffer pack(byte[] bytes, int from, int length) {
        if (skipped < pause) {
            skipped++;
            return ByteBuffer.wrap(bytes, from, length);
        }
        int packed = compressor.compressByteArray(shorter, 0, shorter.length, bytes, from, length);
        skipped = 0;
        pause = packed <= length / 3 ? 0 : Math.min(MAX_SKIPPED, 2 * pause + 1);
        return packed < length
                ? ByteBuffer.wrap(shorter, 0, packed)
                : ByteBuffer.wrap(bytes, from, length);
    }

    /// Puts a chunk of `length` bytes into `to`, from its start on.
    ///
    /// @throws IOException when no such chunk was stored
    public void unpack(byte[] stored, int storedLength, byte[] to, int length) throws IOException {
        if (storedLength == length) {
            System.arraycopy(stored, 0, to, 0, length);
            return;
        }
        try {
            int found = decompressor.decompressByteArray(to, 0, length, stored, 0, storedLength);
            if (found != length) {
                throw new IOException(
                        "expected a chunk of %d bytes, found %d".formatted(length, found));
            }
        } catch (ZstdException damaged) {
            throw new IOException("a chunk is damaged: " + damaged.getMessage(), damaged);
        }
    }

    @Override
    public void close() {
        compressor.close();
        decompressor.close();
    }
}
