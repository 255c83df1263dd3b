package io.stoker.model.edge;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/// What a client and an agent say through a tunnel: `type:1 | length:4 | bytes`. Controllers pass
/// the bytes on unread. The agent's last frame is `EXIT` or `FAILED`, and then the client closes.
///
/// One thread reads; any may write.
public final class Frames implements AutoCloseable {

    /// The value of the header `Upgrade`.
    public static final String PROTOCOL = "stoker-tunnel";

    public static final int MAX_BYTES = 1 << 20;

    static final int HEAD_BYTES = 5;

    private static final long PING_MILLIS = 5_000;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Duplex wire;
    private final DataInputStream in;
    private final ReentrantLock writing = new ReentrantLock();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /// Holds the frame that is being written, under [#writing].
    private ByteBuffer outgoing = ByteBuffer.allocate(0);

    private volatile long readingSince;
    private volatile boolean reading;

    private volatile long awaitedSince;
    private volatile long answerNanos = Long.MAX_VALUE;
    private volatile boolean unanswered;

    /// The number on the wire is the ordinal.
    public enum Type {
        PING,
        /// Standard input or output, or bytes of a connection.
        DATA,
        /// Standard error.
        ERRORS,
        /// No more `DATA` in this direction.
        END,
        /// What to do, as words.
        START,
        /// The agent has begun.
        READY,
        /// Rows and columns, as words.
        RESIZE,
        /// The exit code, as a word.
        EXIT,
        /// Why it cannot be done, as text.
        FAILED,
        /// The agent's own lines about a worker, for standard error.
        NOTES,
        /// How many pieces of a [ResumableStream] were read, as a word.
        CONFIRM
    }

    public record Frame(Type type, byte[] bytes) {

        public String text() {
            return new String(bytes, StandardCharsets.UTF_8);
        }

        public List<String> words() {
            return List.of(text().split("\0", -1));
        }
    }

    Frames(Duplex wire) {
        this.wire = wire;
        this.in = new DataInputStream(wire.in());
    }

    /// {@return frames that ping, and close when the other end is silent for a minute}
    public static Frames over(Duplex wire) {
        Frames frames = new Frames(wire);
        Thread watch = Thread.startVirtualThread(frames::watch);
        frames.closed.thenRun(watch::interrupt);
        return frames;
    }

    /// {@return the next frame that is no ping}
    ///
    /// @throws IOException when the tunnel is closed
    public Frame read() throws IOException {
        awaitedSince = System.nanoTime();
        try {
            while (true) {
                readingSince = System.nanoTime();
                reading = true;
                int type = in.readUnsignedByte();
                int length = in.readInt();
                if (type >= Type.values().length || length < 0 || length > MAX_BYTES) {
                    throw new IOException(
                            "expected a frame of at most 1 MiB, found type %d with %d bytes"
                                    .formatted(type, length));
                }
                byte[] bytes = new byte[length];
                in.readFully(bytes);
                if (type != Type.PING.ordinal()) {
                    return new Frame(Type.values()[type], bytes);
                }
            }
        } catch (IOException broken) {
            close();
            throw broken;
        } finally {
            reading = false;
        }
    }

    /// Sends words, separated by NUL.
    public void write(Type type, String... words) throws IOException {
        byte[] bytes = String.join("\0", words).getBytes(StandardCharsets.UTF_8);
        write(type, bytes, bytes.length);
    }

    public void write(Type type, byte[] bytes, int length) throws IOException {
        writing.lock();
        try {
            if (outgoing.capacity() < HEAD_BYTES + length) {
                outgoing = ByteBuffer.allocate(HEAD_BYTES + length);
            }
            outgoing.clear().put((byte) type.ordinal()).putInt(length).put(bytes, 0, length);
            wire.out().write(outgoing.array(), 0, outgoing.position());
        } catch (IOException broken) {
            close();
            throw broken;
        } finally {
            writing.unlock();
        }
    }

    /// Sends a stream to its end.
    ///
    /// @param sent runs after each frame
    public void copy(InputStream from, Type type, Runnable sent) throws IOException {
        byte[] buffer = new byte[Duplex.BUFFER_BYTES / 4];
        for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
            write(type, buffer, count);
            sent.run();
        }
    }

    /// Writes the frames before the next `END` into a file.
    public void receive(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            for (Frame frame = read(); frame.type() != Type.END; frame = read()) {
                out.write(frame.bytes());
            }
        }
    }

    /// Discards frames until the other end closes, so that it loses none that are on their way.
    public void drain() {
        try {
            while (true) {
                read();
            }
        } catch (IOException ended) {
            // The failed read has closed the tunnel.
        }
    }

    /// Closes the tunnel after this time, unless it is closed by then.
    public void closeAfter(Duration timeout) {
        closed.copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> {
                    Thread.startVirtualThread(this::close);
                    return null;
                });
    }

    /// Closes the tunnel when a read has got only pings for this time, or up to 5 s more.
    public void expectAnswersWithin(Duration time) {
        answerNanos = time.toNanos();
    }

    /// {@return whether [#expectAnswersWithin] has closed the tunnel}
    public boolean isUnanswered() {
        return unanswered;
    }

    /// Runs something once the tunnel is closed or found broken.
    public void onClose(Runnable action) {
        closed.thenRun(action);
    }

    private void watch() {
        Thread ping = Thread.currentThread();
        try {
            while (!reading || System.nanoTime() - readingSince < TIMEOUT_NANOS) {
                Thread.sleep(PING_MILLIS);
                if (reading && System.nanoTime() - awaitedSince > answerNanos) {
                    unanswered = true;
                    break;
                }
                // A ping may block behind data that the other end does not read.
                if (ping == Thread.currentThread() || !ping.isAlive()) {
                    ping = Thread.startVirtualThread(this::ping);
                }
            }
            close();
        } catch (InterruptedException ended) {
            // The tunnel is closed.
        }
    }

    private void ping() {
        try {
            write(Type.PING);
        } catch (IOException broken) {
            // The failed write has closed the tunnel.
        }
    }

    @Override
    public void close() {
        wire.close();
        closed.complete(null);
    }
}
