package io.stoker.model.edge;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Bytes in both directions that outlast the tunnels which carry them, one after the other. Each
/// end keeps what it has sent until the other has read it. So no byte is lost or doubled, and a
/// writer waits while too much is unread.
///
/// On a tunnel, `DATA` is a piece of the bytes, `CONFIRM` says how many pieces were read, and `END`
/// closes the stream. Safe for any thread.
public final class ResumableStream implements AutoCloseable {
    static final int WINDOW_BYTES = 2 << 20;
    private static final int MAX_PIECE_BYTES = 256 << 10;

    /// What a piece takes beside its bytes.
    private static final int PIECE_BYTES = 64;

    private final ArrayDeque<byte[]> unconfirmed = new ArrayDeque<>();
    private long unconfirmedBytes;
    private long confirmedPieces;

    /// The last of `unconfirmed`, which the newest tunnel has not had yet.
    private final ArrayDeque<byte[]> unsent = new ArrayDeque<>();

    private final ArrayDeque<ByteBuffer> unread = new ArrayDeque<>();
    private long unreadBytes;
    private long readPieces;

    /// Read since the last `CONFIRM`.
    private long owedBytes;

    private @Nullable Frames newest;
    private @Nullable Frames carrying;
    private boolean closed;

    /// Takes nothing more from an earlier tunnel, which may not know yet that it is broken.
    ///
    /// @return how many pieces have arrived, which the other end needs for [#carry]
    public long replaceTunnel(Frames tunnel) {
        Frames earlier;
        long arrived;
        synchronized (this) {
            earlier = newest;
            newest = tunnel;
            carrying = null;
            arrived = readPieces + unread.size();
            notifyAll();
        }
        if (earlier != null) {
            earlier.close();
        }
        return arrived;
    }

    /// Carries the stream until the tunnel of [#replaceTunnel] breaks, and closes that tunnel.
    ///
    /// @param arrived what the other end's [#replaceTunnel] has returned
    public void carry(Frames tunnel, long arrived) {
        try (tunnel) {
            begin(tunnel, arrived);
            Thread.ofPlatform().daemon().name("stoker-stream").start(() -> send(tunnel));
            while (take(tunnel, tunnel.read())) {
                // This never waits for the reader, or a `CONFIRM` could be stuck behind data.
            }
        } catch (IOException lost) {
            // The next tunnel goes on.
        } catch (IllegalArgumentException malformed) {
            close();
        } finally {
            synchronized (this) {
                carrying = tunnel.equals(carrying) ? null : carrying;
                notifyAll();
            }
        }
    }

    private synchronized void begin(Frames tunnel, long arrived) {
        if (tunnel.equals(newest)) {
            requireSent(arrived);
            unsent.clear();
            unconfirmed.stream().skip(arrived - confirmedPieces).forEach(unsent::add);
            // The last `CONFIRM` may have been lost.
            owedBytes = WINDOW_BYTES;
            carrying = tunnel;
        }
    }

    private void requireSent(long pieces) {
        if (pieces < confirmedPieces || pieces > confirmedPieces + unconfirmed.size()) {
            throw new IllegalArgumentException("not a number of sent pieces: " + pieces);
        }
    }

    /// {@return whether to read on}
    private synchronized boolean take(Frames tunnel, Frames.Frame frame) {
        if (!tunnel.equals(carrying)) {
            return false;
        }
        notifyAll();
        if (frame.type() == Frames.Type.CONFIRM) {
            long pieces = Long.parseLong(frame.text());
            requireSent(pieces);
            for (; confirmedPieces < pieces; confirmedPieces++) {
                unconfirmedBytes -= unconfirmed.remove().length + PIECE_BYTES;
            }
        } else if (frame.type() == Frames.Type.DATA
                && frame.bytes().length > 0
                && unreadBytes < WINDOW_BYTES) {
            unread.add(ByteBuffer.wrap(frame.bytes()));
            unreadBytes += frame.bytes().length + PIECE_BYTES;
        } else {
            // `END`, or a frame that breaks the rules.
            closed = true;
            return false;
        }
        return true;
    }

    private void send(Frames tunnel) {
        try {
            Frames.Frame frame;
            do {
                frame = next(tunnel);
                tunnel.write(frame.type(), frame.bytes(), frame.bytes().length);
            } while (frame.type() != Frames.Type.END);
        } catch (IOException lost) {
            tunnel.close();
        }
    }

    private synchronized Frames.Frame next(Frames tunnel) throws IOException {
        await(() -> !tunnel.equals(carrying) || owedBytes >= WINDOW_BYTES / 4 || !unsent.isEmpty());
        if (!tunnel.equals(carrying)) {
            throw new IOException("the tunnel is closed");
        }
        if (closed) {
            return new Frames.Frame(Frames.Type.END, new byte[0]);
        }
        if (owedBytes < WINDOW_BYTES / 4) {
            return new Frames.Frame(Frames.Type.DATA, unsent.remove());
        }
        owedBytes = 0;
        return new Frames.Frame(
                Frames.Type.CONFIRM, Long.toString(readPieces).getBytes(StandardCharsets.US_ASCII));
    }

    /// Also returns when the stream is closed.
    private void await(BooleanSupplier reached) throws InterruptedIOException {
        try {
            while (!closed && !reached.getAsBoolean()) {
                wait();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /// {@return whether another tunnel has replaced this one in time}
    public synchronized boolean awaitTunnelAfter(Frames lost, Duration timeout)
            throws InterruptedException {
        long untilNanos = System.nanoTime() + timeout.toNanos();
        while (!closed && lost.equals(newest) && untilNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, untilNanos - System.nanoTime());
        }
        return !closed && !lost.equals(newest);
    }

    public synchronized boolean isCarried() {
        return carrying != null;
    }

    public synchronized boolean isClosed() {
        return closed;
    }

    /// {@return frames over this stream; call it once} They need no pings, because its tunnels have
    /// their own.
    public Frames frames() {
        var in =
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        byte[] one = new byte[1];
                        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                    }

                    @Override
                    public int read(byte[] into, int offset, int length) throws IOException {
                        return length == 0 ? 0 : readPiece(into, offset, length);
                    }
                };
        var out =
                new OutputStream() {
                    @Override
                    public void write(int one) throws IOException {
                        writePiece(new byte[] {(byte) one});
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        int end = offset + length;
                        for (int at = offset; at < end; at += MAX_PIECE_BYTES) {
                            writePiece(
                                    Arrays.copyOfRange(
                                            bytes, at, Math.min(end, at + MAX_PIECE_BYTES)));
                        }
                    }
                };
        return new Frames(new Duplex(in, out, this::close));
    }

    private synchronized int readPiece(byte[] into, int offset, int length) throws IOException {
        await(() -> !unread.isEmpty());
        if (unread.isEmpty()) {
            return -1;
        }
        ByteBuffer piece = unread.element();
        int count = Math.min(length, piece.remaining());
        piece.get(into, offset, count);
        if (!piece.hasRemaining()) {
            unread.remove();
            readPieces++;
            unreadBytes -= piece.limit() + PIECE_BYTES;
            owedBytes += piece.limit() + PIECE_BYTES;
            notifyAll();
        }
        return count;
    }

    private synchronized void writePiece(byte[] piece) throws IOException {
        await(() -> unconfirmedBytes < WINDOW_BYTES);
        if (closed) {
            throw new IOException("the stream is closed");
        }
        unconfirmed.add(piece);
        unconfirmedBytes += piece.length + PIECE_BYTES;
        unsent.add(piece);
        notifyAll();
    }

    /// Drops what is unsent, and tells the other end if a tunnel is there. That end then closes the
    /// tunnel.
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
