package io.stoker.protocol.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Arrays of bytes, one after the other, as a stream.
public final class PieceInput extends InputStream {
    private final FileRights.Call<Optional<byte[]>> next;
    private ByteBuffer piece = ByteBuffer.allocate(0);

    /// @param next gives nothing at the end
    public PieceInput(FileRights.Call<Optional<byte[]>> next) {
        this.next = next;
    }

    private boolean fill() throws IOException {
        while (!piece.hasRemaining()) {
            Optional<byte[]> bytes = next.run();
            if (bytes.isEmpty()) {
                return false;
            }
            piece = ByteBuffer.wrap(bytes.get());
        }
        return true;
    }

    @Override
    public int read() throws IOException {
        return fill() ? piece.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, piece.remaining());
        piece.get(into, offset, count);
        return count;
    }
}
