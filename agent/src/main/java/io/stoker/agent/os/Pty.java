package io.stoker.agent.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// The master side of a pseudo-terminal. The program opens [#device] itself: an agent that leads a
/// session would otherwise get it as its controlling terminal. Reads and writes block their
/// platform thread.
public final class Pty implements AutoCloseable {

    // From fcntl.h, ioctls.h and poll.h, as they are on x86-64 and AArch64.
    private static final int READ_WRITE_NO_CTTY_NO_BLOCK_CLOSE_ON_EXEC =
            0x2 | 0x100 | 0x800 | 0x80000;
    private static final long SET_WINDOW_SIZE = 0x5414;
    private static final short READABLE = 1;
    private static final short WRITABLE = 4;
    private static final int POLL_MILLIS = 100;

    private static final MethodHandle OPEN =
            Libc.function("posix_openpt", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle UNLOCK =
            Libc.function("unlockpt", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle CLOSE =
            Libc.function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle NAME =
            Libc.function(
                    "ptsname_r", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle READ =
            Libc.function("read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle WRITE =
            Libc.function("write", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle POLL =
            Libc.function("poll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
    private static final MethodHandle CONTROL =
            Libc.function(
                    "ioctl",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
                    Linker.Option.firstVariadicArg(2));

    private final int descriptor;
    private final Path device;

    /// The descriptor's number may be reused once it is closed, so closing waits for every call.
    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock(true);

    private boolean closed;

    public Pty() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            descriptor = (int) call(OPEN, READ_WRITE_NO_CTTY_NO_BLOCK_CLOSE_ON_EXEC);
            MemorySegment name = arena.allocate(128);
            if (descriptor < 0
                    || call(UNLOCK, descriptor) != 0
                    || call(NAME, descriptor, name, name.byteSize()) != 0) {
                call(CLOSE, descriptor);
                throw new IOException("this node has no free pseudo-terminal");
            }
            device = Path.of(name.getString(0));
        }
    }

    private static long call(MethodHandle function, Object... arguments) {
        try {
            return ((Number) function.invokeWithArguments(arguments)).longValue();
        } catch (Throwable unexpected) {
            throw new IllegalStateException("a call of the C library threw", unexpected);
        }
    }

    public Path device() {
        return device;
    }

    public void resize(int rows, int columns) {
        use.readLock().lock();
        try (Arena arena = Arena.ofConfined()) {
            if (!closed) {
                call(
                        CONTROL,
                        descriptor,
                        SET_WINDOW_SIZE,
                        arena.allocateFrom(
                                JAVA_SHORT, (short) rows, (short) columns, (short) 0, (short) 0));
            }
        } finally {
            use.readLock().unlock();
        }
    }

    /// {@return the bytes read; 0 when none came within a moment, and -1 when no program has the
    /// terminal open}
    public int read(byte[] into) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(into.length);
            int count = transfer(READ, READABLE, buffer);
            MemorySegment.copy(buffer, JAVA_BYTE, 0, into, 0, Math.max(0, count));
            return count;
        }
    }

    /// Types into the terminal. What no program can take any more is dropped.
    public void write(byte[] bytes) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment rest = arena.allocateFrom(JAVA_BYTE, bytes);
            while (rest.byteSize() > 0) {
                int count = transfer(WRITE, WRITABLE, rest);
                rest = rest.asSlice(count < 0 ? rest.byteSize() : count);
            }
        }
    }

    private int transfer(MethodHandle function, short event, MemorySegment buffer) {
        use.readLock().lock();
        try (Arena own = Arena.ofConfined()) {
            if (closed) {
                return -1;
            }
            MemorySegment wanted = own.allocate(8, 4);
            wanted.set(JAVA_INT, 0, descriptor);
            wanted.set(JAVA_SHORT, 4, event);
            if (call(POLL, wanted, 1L, POLL_MILLIS) <= 0) {
                return 0;
            }
            return (wanted.get(JAVA_SHORT, 6) & event) == 0
                    ? -1
                    : (int) Math.max(0, call(function, descriptor, buffer, buffer.byteSize()));
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public void close() {
        use.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                call(CLOSE, descriptor);
            }
        } finally {
            use.writeLock().unlock();
        }
    }
}
