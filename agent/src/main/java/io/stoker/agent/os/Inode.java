package io.stoker.agent.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/// What `statx` says of a file. Java's attributes have only its length, which includes holes.
///
/// @param bytes of its allocated blocks
/// @param changedAt of its last change; unlike `modifiedAt`, `tar` and `cp -p` cannot set it
/// @param mountPoint known from Linux 5.8
public record Inode(
        long device,
        long number,
        int links,
        long bytes,
        long modifiedAt,
        long changedAt,
        boolean directory,
        boolean mountPoint) {
    private static final int AT_FDCWD = -100;
    private static final int NO_FOLLOW_NO_AUTOMOUNT = 0x900;
    private static final int BASIC_STATS = 0x7ff;
    private static final long MOUNT_ROOT = 0x2000;

    private static final MethodHandle STATX =
            Libc.function(
                    "statx",
                    FunctionDescriptor.of(
                            JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));

    /// {@return the file itself, not a link's target; empty if it is gone or hidden}
    public static Optional<Inode> of(Path path) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment struct = arena.allocate(JAVA_LONG, 32);
            MemorySegment name = arena.allocateFrom(bytes(path), StandardCharsets.ISO_8859_1);
            if ((int) STATX.invokeExact(AT_FDCWD, name, NO_FOLLOW_NO_AUTOMOUNT, BASIC_STATS, struct)
                    != 0) {
                return Optional.empty();
            }
            // The offsets of struct statx are the same on all architectures.
            return Optional.of(
                    new Inode(
                            struct.get(JAVA_LONG, 136),
                            struct.get(JAVA_LONG, 32),
                            struct.get(JAVA_INT, 16),
                            struct.get(JAVA_LONG, 48) * 512,
                            millis(struct, 112),
                            millis(struct, 96),
                            (struct.get(JAVA_SHORT, 28) & 0xf000) == 0x4000,
                            (struct.get(JAVA_LONG, 8) & MOUNT_ROOT) != 0));
        } catch (Throwable bug) {
            throw new IllegalStateException("statx could not be called", bug);
        }
    }

    private static long millis(MemorySegment struct, int offset) {
        return struct.get(JAVA_LONG, offset) * 1_000 + struct.get(JAVA_INT, offset + 8) / 1_000_000;
    }

    /// {@return one character for each byte of the name} Only its URI keeps bytes that are no text.
    static String bytes(Path path) {
        String text = path.toString();
        return text.chars().allMatch(one -> one < 128)
                ? text
                : URLDecoder.decode(
                        path.toUri().getRawPath().replaceFirst("/$", "").replace("+", "%2B"),
                        StandardCharsets.ISO_8859_1);
    }
}
