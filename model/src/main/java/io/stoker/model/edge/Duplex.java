package io.stoker.model.edge;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// Bytes in both directions. Closing it from any thread fails blocked reads and writes, and may
/// lose bytes that are on their way.
public record Duplex(InputStream in, OutputStream out, Closeable connection)
        implements AutoCloseable {

    public static final int BUFFER_BYTES = 256 << 10;

    /// Copies in both directions until one of them ends, and closes both sides.
    public void join(Duplex other) {
        Thread.startVirtualThread(() -> other.copyTo(this));
        copyTo(other);
    }

    private void copyTo(Duplex other) {
        try (Duplex self = this;
                other) {
            byte[] buffer = new byte[BUFFER_BYTES / 4];
            for (int count = self.in.read(buffer); count >= 0; count = in.read(buffer)) {
                other.out.write(buffer, 0, count);
                // A file's frames pass in one write each, and a terminal keeps the small buffer.
                if (count == buffer.length && count < BUFFER_BYTES) {
                    buffer = new byte[Frames.HEAD_BYTES + BUFFER_BYTES];
                }
            }
        } catch (IOException ended) {
            // Both ends see the closed connection.
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (IOException alreadyBroken) {
            // There is nothing left to save.
        }
    }
}
