package io.stoker.protocol.result;

import com.google.protobuf.ByteString;
import io.stoker.model.edge.Sha256;
import io.stoker.protocol.proto.ResultEntry;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;

/// Reads files that follow each other in a stream. A hashed file is the chunks that its entry
/// names, and each is checked before anybody sees it. Any other is its present size in 8 bytes, or
/// -1 if it is gone, and then all its bytes.
public final class FileStream {
    public static final int CHUNK_BYTES = 1 << 20;
    public static final int HASH_BYTES = 32;

    private final DataInputStream in;
    private final byte[] buffer = new byte[CHUNK_BYTES];
    private final MessageDigest digest = Sha256.newDigest();

    /// Gets the bytes of one file in order. What it does not get is zeros.
    @FunctionalInterface
    public interface Sink {
        void write(long offset, byte[] bytes, int length) throws IOException;
    }

    public FileStream(InputStream in) {
        this.in = new DataInputStream(in);
    }

    public static int chunkLength(long size, long chunk) {
        return Math.clamp(size - chunk * CHUNK_BYTES, 0, CHUNK_BYTES);
    }

    /// {@return how many bytes a hashed file has in a stream}
    public static long length(ResultEntry file) {
        return file.getChunksList().stream()
                .mapToLong(chunk -> chunkLength(file.getSize(), chunk))
                .sum();
    }

    /// {@return the size of the next file; negative if a running job has deleted it}
    public long begin(ResultEntry file) throws IOException {
        return file.getHashed() ? file.getSize() : in.readLong();
    }

    /// @param size from [#begin]
    public void copy(ResultEntry file, long size, Sink sink) throws IOException {
        long count = file.getHashed() ? file.getChunksCount() : Math.ceilDiv(size, CHUNK_BYTES);
        for (int i = 0; i < count; i++) {
            long chunk = file.getHashed() ? file.getChunks(i) : i;
            int length = chunkLength(size, chunk);
            in.readFully(buffer, 0, length);
            if (file.getHashed()) {
                digest.update(buffer, 0, length);
                ByteString expected =
                        file.getHashes().substring(i * HASH_BYTES, (i + 1) * HASH_BYTES);
                if (!expected.equals(ByteString.copyFrom(digest.digest()))) {
                    throw damaged(file);
                }
            }
            sink.write(chunk * CHUNK_BYTES, buffer, length);
        }
    }

    public static ResultException damaged(ResultEntry file) {
        return new ResultException(
                ResultException.Kind.DAMAGED,
                "'%s' was changed, deleted or damaged after its job had written it"
                        .formatted(ResultPaths.text(file.getPath())));
    }

    /// Reads the end of the stream, which may be a failure.
    public void finish() throws IOException {
        if (in.read() >= 0) {
            throw new IOException("the files have more bytes than their manifest names");
        }
    }
}
