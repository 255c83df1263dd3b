package io.stoker.agent.logs;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/// Gives the disk blocks of a part of a file back while others write to its end: Linux's
/// `fallocate(2)` with `FALLOC_FL_PUNCH_HOLE`. ext4, XFS, Btrfs, tmpfs and NFS 4.2 can.
final class HolePunch {
    private static final int WRITE_ONLY = 1;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final int KEEP_SIZE_AND_PUNCH_HOLE = 1 | 2;
    private static final long BLOCK = 4_096;

    private record Calls(MethodHandle open, MethodHandle fallocate, MethodHandle close) {}

    private final Optional<Calls> calls;

    HolePunch() {
        Linker linker = Linker.nativeLinker();
        SymbolLookup names = linker.defaultLookup();
        FunctionDescriptor punch =
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT,
                        ValueLayout.JAVA_INT,
                        ValueLayout.JAVA_INT,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_LONG);
        this.calls =
                names.find("fallocate")
                        .map(fallocate ->
                                new Calls(
                                        linker.downcallHandle(
                                                names.findOrThrow("open"),
                                                FunctionDescriptor.of(
                                                        ValueLayout.JAVA_INT,
                                                        ValueLayout.ADDRESS,
                                                        ValueLayout.JAVA_INT),
                                                Linker.Option.firstVariadicArg(2)),
                                        linker.downcallHandle(fallocate, punch),
                                        linker.downcallHandle(
                                                names.findOrThrow("close"),
                                                FunctionDescriptor.of(
                                                        ValueLayout.JAVA_INT,
                                                        ValueLayout.JAVA_INT))));
    }

    /// Gives back the whole blocks between two offsets; what is left of others there reads as
    /// before.
    ///
    /// @return whether the file system can do that
    boolean punch(Path path, long from, long to) {
        long first = (from + BLOCK - 1) / BLOCK * BLOCK;
        long bytes = to / BLOCK * BLOCK - first;
        if (bytes <= 0) {
            return true;
        }
        return calls.isPresent() && punch(calls.get(), path, first, bytes);
    }

    /// Tries it far behind the end of a log that has just begun.
    boolean worksFor(Path path) {
        return punch(path, 1L << 30, (1L << 30) + BLOCK);
    }

    private static boolean punch(Calls calls, Path path, long from, long bytes) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(path.toString());
            int file = (int) calls.open().invokeExact(name, WRITE_ONLY | CLOSE_ON_EXEC);
            if (file < 0) {
                return false;
            }
            int failed =
                    (int)
                            calls.fallocate()
                                    .invokeExact(file, KEEP_SIZE_AND_PUNCH_HOLE, from, bytes);
            int unused = (int) calls.close().invokeExact(file);
            return failed == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("fallocate(2) threw", unexpected);
        }
    }
}
