package io.stoker.protocol.files;

import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// Collects bytes into `DATA` frames.
public final class FrameOutput extends OutputStream {
    /// A slow source of small files would take minutes to fill a frame, and look stalled.
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Frames frames;
    private byte[] buffer = new byte[1 << 10];
    private int filled;
    private long flushedAt = System.nanoTime();

    public FrameOutput(Frames frames) {
        this.frames = frames;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (filled + length > buffer.length && buffer.length < Duplex.BUFFER_BYTES) {
            buffer = Arrays.copyOf(buffer, Duplex.BUFFER_BYTES);
        }
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, buffer.length - filled);
            System.arraycopy(bytes, offset + done, buffer, filled, count);
            filled += count;
            done += count;
            if (filled == buffer.length) {
                flush();
            }
        }
        if (System.nanoTime() - flushedAt > HOLD_NANOS) {
            flush();
        }
    }

    @Override
    public void flush() throws IOException {
        if (filled > 0) {
            frames.write(Frames.Type.DATA, buffer, filled);
            filled = 0;
            flushedAt = System.nanoTime();
        }
    }
}
