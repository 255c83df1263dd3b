package io.stoker.agent.pipe;

import io.stoker.agent.os.Descriptor;
import io.stoker.agent.workdir.PartialInput;
import io.stoker.agent.workdir.WorkerDirectory;
import io.stoker.model.interactive.Streams;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// A worker's standard input. The program reads an end of file only after [#end] or [#expire],
/// because a child of its shim holds the pipe open until a line comes through the pipe `release`.
///
/// Each client sends the input from its first byte. Until the program has read something, another
/// client can take over from one that was lost. Safe for any thread.
public final class InputPipe implements AutoCloseable {

    /// A job whose client has gone before it started must not wait for input for ever.
    private static final Duration FIRST_TIMEOUT = Duration.ofMinutes(1);

    /// What a pipe holds. A larger write would block, and hide whether the program has read.
    private static final int CAPACITY_BYTES = 64 << 10;

    private static final Duration MAX_PAUSE = Duration.ofMillis(100);

    private final PartialInput state;
    private final FileChannel writer;
    private final Descriptor release;
    private volatile long writtenBytes;
    private volatile boolean claimed;
    private long expiresAtNanos;
    private boolean closed;

    private InputPipe(PartialInput state, Duration timeout) throws IOException {
        this.state = state;
        // Also for reading, so that neither side blocks in `open`.
        this.writer =
                FileChannel.open(state.pipe(), StandardOpenOption.READ, StandardOpenOption.WRITE);
        this.release = Descriptor.nonBlocking(state.release());
        this.writtenBytes = state.writtenBytes();
        this.expiresAtNanos = System.nanoTime() + timeout.toNanos();
    }

    public static InputPipe create(WorkerDirectory directory) throws IOException {
        var state = new PartialInput(directory);
        NamedPipes.createFolder(state.folder());
        NamedPipes.create(state.pipe(), "rw-r--r--");
        NamedPipes.create(state.release(), "rw-------");
        return new InputPipe(state, FIRST_TIMEOUT);
    }

    /// {@return the pipe that an earlier agent has made, if the input has not ended}
    public static Optional<InputPipe> adopt(WorkerDirectory directory) throws IOException {
        var state = new PartialInput(directory);
        if (!Files.exists(state.release())) {
            return Optional.empty();
        }
        var pipe = new InputPipe(state, Streams.TIMEOUT);
        if (state.hasEnded()) {
            // The earlier agent may have stopped just before it did this.
            pipe.sendEnd();
        }
        return Optional.of(pipe);
    }

    public Path path() {
        return state.pipe();
    }

    /// {@return whether the caller is now the only one who writes}
    public synchronized boolean claim() {
        boolean free = !claimed && writer.isOpen();
        claimed |= free;
        return free;
    }

    /// Writes what the pipe has not had yet of these bytes.
    ///
    /// @param offset their place in the input
    /// @param connected whether their client is still there
    public void write(long offset, byte[] bytes, BooleanSupplier connected) throws IOException {
        long end = offset + bytes.length;
        if (end <= writtenBytes) {
            return;
        }
        long pauseNanos = 100_000;
        while (end > CAPACITY_BYTES && writtenBytes > 0 && isUnread()) {
            if (!connected.getAsBoolean() || !writer.isOpen()) {
                throw new IOException("the input was not read");
            }
            LockSupport.parkNanos(pauseNanos);
            pauseNanos = Math.min(MAX_PAUSE.toNanos(), 2 * pauseNanos);
        }
        if (writtenBytes <= CAPACITY_BYTES) {
            state.begin(end);
        }
        ByteBuffer rest = ByteBuffer.wrap(bytes).position((int) (writtenBytes - offset));
        writtenBytes = end;
        while (rest.hasRemaining()) {
            writer.write(rest);
        }
    }

    /// {@return whether the program has read nothing}
    public boolean isUnread() {
        return writtenBytes == 0 || writtenBytes <= CAPACITY_BYTES && state.isUnread();
    }

    /// Lets another client claim the pipe.
    public synchronized void unclaim() {
        claimed = false;
        expiresAtNanos = System.nanoTime() + Streams.TIMEOUT.toNanos();
    }

    /// The input is complete.
    public synchronized void end() throws IOException {
        state.complete();
        sendEnd();
    }

    /// Ends an input that never began, once no client has come in time. After the end, it releases
    /// a program that opens `/dev/stdin`, which would wait for another writer.
    ///
    /// @return whether the program instead waits for the rest of an input that will not come
    public synchronized boolean expire() throws IOException {
        if (!writer.isOpen() && !closed) {
            Descriptor.nonBlocking(state.pipe()).close();
        }
        if (claimed || !writer.isOpen() || System.nanoTime() - expiresAtNanos < 0) {
            return false;
        }
        if (writtenBytes == 0) {
            state.expire();
            sendEnd();
        }
        return !isUnread();
    }

    private synchronized void sendEnd() throws IOException {
        writer.close();
        if (!closed) {
            release.write(new byte[] {'\n'});
        }
    }

    /// {@return a stream for whoever has claimed the pipe; closing it ends the input, and so does
    /// the next agent}
    public OutputStream stream() throws IOException {
        state.complete();
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                writer.write(ByteBuffer.wrap(bytes, offset, length));
            }

            @Override
            public void close() throws IOException {
                end();
            }
        };
    }

    /// Closes the agent's end, which the program does not notice.
    @Override
    public synchronized void close() throws IOException {
        if (!closed) {
            closed = true;
            release.close();
            writer.close();
        }
    }
}
