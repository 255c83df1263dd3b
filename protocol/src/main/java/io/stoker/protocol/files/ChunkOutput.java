package io.stoker.protocol.files;

import io.stoker.model.edge.Frames;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;

/// Cuts a stream where a rolling hash of its last 64 bytes has a rare value, so that an insertion
/// changes only the chunks around it. A chunk fits one frame, and has 0.5 MiB on average.
public final class ChunkOutput extends OutputStream {
    static final int MIN_BYTES = 384 << 10;
    private static final int CUT_BITS = 17;

    /// Other numbers would cut elsewhere, and all chunks would be sent again. `Random` is
    /// specified.
    private static final long[] GEAR = new Random(1).longs(256).toArray();

    private final ChunkSender sender;

    /// The buffers of earlier chunks, oldest first. New ones would outlive collections, and the
    /// heap would grow with the upload.
    private final Queue<byte[]> used = new ArrayDeque<>();

    private byte[] buffer = new byte[Frames.MAX_BYTES];
    private int filled;
    private long hash;
    private long total;

    public ChunkOutput(ChunkSender sender) {
        this.sender = sender;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int end = offset + length;
        total += length;
        for (int from = offset; from < end; ) {
            int last = Math.min(end, from + buffer.length - filled);
            int at = Math.min(last, from + Math.max(0, MIN_BYTES - filled));
            long rolling = hash;
            boolean cut = false;
            while (at < last && !cut) {
                rolling = (rolling << 1) + GEAR[bytes[at++] & 0xff];
                cut = rolling >>> Long.SIZE - CUT_BITS == 1;
            }
            hash = rolling;
            System.arraycopy(bytes, from, buffer, filled, at - from);
            filled += at - from;
            from = at;
            if (cut || filled == buffer.length) {
                cut();
            }
        }
    }

    private void cut() throws IOException {
        ByteBuffer chunk = ByteBuffer.wrap(buffer, 0, filled);
        sender.add(UploadStore.hash(chunk), () -> chunk);
        used.add(buffer);
        buffer = used.size() > ChunkSender.MAX_HELD ? used.remove() : new byte[Frames.MAX_BYTES];
        filled = 0;
        hash = 0;
    }

    /// {@return the upload's id, once the receiver has stored all of it}
    public String finish() throws IOException {
        if (filled > 0) {
            cut();
        }
        return sender.finish();
    }

    /// {@return how many bytes were written}
    public long bytes() {
        return total;
    }
}
