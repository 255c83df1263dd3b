package io.stoker.protocol.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;

/// Writes new files with or without holes.
public final class SparseFiles {
    private static final int BLOCK_BYTES = 4_096;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(BLOCK_BYTES).asReadOnlyBuffer();

    private SparseFiles() {}

    public static boolean isZero(ByteBuffer bytes) {
        for (int at = 0; at < bytes.limit(); at += BLOCK_BYTES) {
            if (!isZeroBlock(bytes, at)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isZeroBlock(ByteBuffer bytes, int at) {
        int length = Math.min(BLOCK_BYTES, bytes.limit() - at);
        return bytes.slice(at, length).equals(ZEROS.slice(0, length));
    }

    /// @param sparse whether blocks of zeros become holes
    public static void write(
            SeekableByteChannel file, long offset, ByteBuffer bytes, boolean sparse)
            throws IOException {
        for (int from = 0; from < bytes.limit(); ) {
            int to = sparse ? from : bytes.limit();
            while (to < bytes.limit() && !isZeroBlock(bytes, to)) {
                to = Math.min(bytes.limit(), to + BLOCK_BYTES);
            }
            ByteBuffer data = bytes.slice(from, to - from);
            while (data.hasRemaining()) {
                file.position(offset + from + data.position()).write(data);
            }
            from = to + BLOCK_BYTES;
        }
    }

    /// Gives a file that ends in a hole its size.
    public static void extend(SeekableByteChannel file, long size) throws IOException {
        if (file.size() < size) {
            file.position(size - 1).write(ByteBuffer.allocate(1));
        }
    }
}
