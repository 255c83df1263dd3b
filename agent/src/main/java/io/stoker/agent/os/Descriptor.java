package io.stoker.agent.os;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// A file descriptor from `open(2)`, with the flags that Java's file API lacks.
public record Descriptor(int number) implements AutoCloseable {
    // Flags of fcntl.h.
    private static final int READ_WRITE = 0x2;
    private static final int NO_TERMINAL = 0x100;
    private static final int NON_BLOCKING = 0x800;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final int PATH_ONLY = 0x200000;

    private static final int MEMFD_CLOSE_ON_EXEC = 0x1;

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

    /// Holds a file without opening it, so that it can be inspected and then opened by [#path].
    public static Descriptor hold(Path file) throws IOException {
        return open(file, PATH_ONLY);
    }

    /// Opens a file or folder to read, without waiting if a named pipe has taken its place.
    static Descriptor readOnly(Path file) throws IOException {
        return open(file, NON_BLOCKING | NO_TERMINAL);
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
                                    arena.allocateFrom(file.toString()), flags | CLOSE_ON_EXEC);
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
