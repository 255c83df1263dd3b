package io.stoker.agent.os;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// A file descriptor from `open(2)`, with the flags that Java's file API lacks.
public record Descriptor(int number) implements AutoCloseable {
    // Flags of fcntl.h.
    private static final int READ_WRITE = 0x2;
    private static final int NO_TERMINAL = 0x100;
    private static final int NON_BLOCKING = 0x800;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final int PATH_ONLY = 0x200000;

    private static final int MEMFD_CLOSE_ON_EXEC = 0x1;
    private static final int SPLICE_NON_BLOCKING = 0x2;
    private static final int OWNER_ONLY = 0600;
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;

    // Of poll.h.
    private static final long POLL_ENTRY_BYTES = 8;
    private static final short READABLE = 0x1;

    private static final long MAX_PIPE_BYTES = 1 << 20;

    private static final MethodHandle OPEN =
            Libc.function(
                    "open",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle WRITE =
            Libc.function(
                    "write",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT,
                            ValueLayout.ADDRESS,
                            ValueLayout.JAVA_LONG));
    private static final MethodHandle PWRITE =
            Libc.function(
                    "pwrite",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT,
                            ValueLayout.ADDRESS,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG));
    private static final MethodHandle CLOSE =
            Libc.function(
                    "close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    /// Made at their first use: few workers have pipes.
    private static final class PipeCalls {
        static final MethodHandle MKFIFO =
                Libc.function(
                        "mkfifo",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        static final MethodHandle POLL =
                Libc.function(
                        "poll",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT));
        static final MethodHandle SPLICE =
                Libc.function(
                        "splice",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS,
                                ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT));

        private PipeCalls() {}
    }

    /// Makes a named pipe that only its owner can open.
    public static void createPipe(Path pipe) throws IOException {
        int failed;
        try (Arena arena = Arena.ofConfined()) {
            failed =
                    (int)
                            PipeCalls.MKFIFO.invokeExact(
                                    arena.allocateFrom(pipe.toString()), OWNER_ONLY);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("mkfifo(3) threw", unexpected);
        }
        if (failed != 0) {
            throw new IOException("mkfifo(3) cannot make " + pipe);
        }
    }

    /// {@return whether one of these pipes has bytes, at the latest after this time}
    public static boolean awaitReadable(List<Descriptor> pipes, int millis) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entries = arena.allocate(POLL_ENTRY_BYTES * pipes.size(), Integer.BYTES);
            for (int i = 0; i < pipes.size(); i++) {
                entries.set(ValueLayout.JAVA_INT, i * POLL_ENTRY_BYTES, pipes.get(i).number);
                entries.set(ValueLayout.JAVA_SHORT, i * POLL_ENTRY_BYTES + Integer.BYTES, READABLE);
            }
            return (int) PipeCalls.POLL.invokeExact(entries, (long) pipes.size(), millis) > 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("poll(2) threw", unexpected);
        }
    }

    /// Moves what this pipe holds into a file, with `splice(2)`.
    ///
    /// @return the number of bytes
    public long moveTo(Path file, long offset) throws IOException {
        if (!awaitReadable(List.of(this), 0)) {
            return 0;
        }
        long bytes;
        Descriptor target = open(file, READ_WRITE);
        try (target;
                Arena arena = Arena.ofConfined()) {
            bytes =
                    (long)
                            PipeCalls.SPLICE.invokeExact(
                                    number,
                                    MemorySegment.NULL,
                                    target.number,
                                    arena.allocateFrom(ValueLayout.JAVA_LONG, offset),
                                    MAX_PIPE_BYTES,
                                    SPLICE_NON_BLOCKING);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("splice(2) threw", unexpected);
        }
        if (bytes < 0 && awaitReadable(List.of(this), 0)) {
            throw new IOException(file + " cannot be written; check the disk");
        }
        return Math.max(0, bytes);
    }

    /// Holds a file without opening it, so that it can be inspected and then opened by [#path].
    public static Descriptor hold(Path file) throws IOException {
        return open(file, PATH_ONLY);
    }

    /// Opens a file or folder to read, without waiting if a named pipe has taken its place.
    static Descriptor readOnly(Path file) throws IOException {
        return open(file, NON_BLOCKING | NO_TERMINAL);
    }

    /// {@return where a file's next data begin, from this offset on} That is far beyond its end if
    /// only a hole follows.
    public static long nextData(Path file, long offset) throws IOException {
        long found;
        try (Descriptor opened = readOnly(file)) {
            found = opened.seek(offset, SEEK_DATA);
            // A file system that cannot tell fails for any offset.
            if (found < 0 && opened.seek(0, SEEK_HOLE) < 0) {
                return offset;
            }
        }
        return found < 0 ? Long.MAX_VALUE : found;
    }

    private long seek(long offset, int whence) {
        try {
            return (long) Seek.CALL.invokeExact(number, offset, whence);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("lseek(2) threw", unexpected);
        }
    }

    private static final class Seek {
        static final MethodHandle CALL =
                Libc.function(
                        "lseek",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT));

        private Seek() {}
    }

    /// Opens a named pipe so that neither this nor [#write] waits for its other end.
    public static Descriptor nonBlocking(Path pipe) throws IOException {
        return open(pipe, READ_WRITE | NON_BLOCKING | NO_TERMINAL);
    }

    /// Makes a file on no mounted file system, which lasts while any process has it open.
    public static Descriptor inMemory(String name) throws IOException {
        int number;
        try (Arena arena = Arena.ofConfined()) {
            number =
                    (int)
                            Libc.function(
                                            "memfd_create",
                                            FunctionDescriptor.of(
                                                    ValueLayout.JAVA_INT,
                                                    ValueLayout.ADDRESS,
                                                    ValueLayout.JAVA_INT))
                                    .invokeExact(arena.allocateFrom(name), MEMFD_CLOSE_ON_EXEC);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("memfd_create(2) threw", unexpected);
        }
        if (number < 0) {
            throw new IOException("memfd_create(2) failed; check the limit of open files");
        }
        return new Descriptor(number);
    }

    /// Writes at the start of the file, in one system call.
    public void overwrite(byte[] bytes) {
        long written;
        try (Arena arena = Arena.ofConfined()) {
            written =
                    (long)
                            PWRITE.invokeExact(
                                    number,
                                    arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes),
                                    (long) bytes.length,
                                    0L);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("pwrite(2) threw", unexpected);
        }
        if (written != bytes.length) {
            throw new IllegalStateException(
                    "pwrite(2) wrote %d of %d bytes".formatted(written, bytes.length));
        }
    }

    private static Descriptor open(Path file, int flags) throws IOException {
        int number;
        try (Arena arena = Arena.ofConfined()) {
            number =
                    (int)
                            OPEN.invokeExact(
                                    arena.allocateFrom(
                                            Inode.bytes(file), StandardCharsets.ISO_8859_1),
                                    flags | CLOSE_ON_EXEC);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("open(2) threw", unexpected);
        }
        if (number < 0) {
            throw new IOException(file + " is gone, or cannot be reached");
        }
        return new Descriptor(number);
    }

    /// {@return a name that leads to this file, whatever has taken its place}
    public Path path() {
        return Path.of("/proc/self/fd/" + number);
    }

    /// {@return whether all bytes were written}
    public boolean write(byte[] bytes) {
        try (Arena arena = Arena.ofConfined()) {
            return (long)
                            WRITE.invokeExact(
                                    number,
                                    arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes),
                                    (long) bytes.length)
                    == bytes.length;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("write(2) threw", unexpected);
        }
    }

    @Override
    public void close() {
        try {
            int _ = (int) CLOSE.invokeExact(number);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("close(2) threw", unexpected);
        }
    }
}
