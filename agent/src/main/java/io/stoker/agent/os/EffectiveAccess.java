package io.stoker.agent.os;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/// Asks about a file with the rights that the thread has now, for code inside [ThreadIdentity#as].
///
/// `Files.exists`, `Files.isExecutable` and their like call access(2), which checks with the real
/// user id. That stays root's, and a file server that squashes root refuses it.
public final class EffectiveAccess {

    /// The same number on every architecture, since Linux 5.8. Before glibc 2.33, its `faccessat`
    /// ignores the flag for effective ids.
    private static final long FACCESSAT2 = 439;

    private static final long AT_FDCWD = -100;
    private static final long AT_EACCESS = 0x200;
    private static final long X_OK = 1;

    private static final MethodHandle SYSCALL =
            Libc.function(
                    "syscall",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.ADDRESS,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG),
                    Linker.Option.firstVariadicArg(1));

    private static final boolean KERNEL_ANSWERS = kernelAllows(Path.of("/"));

    private EffectiveAccess() {}

    public static boolean exists(Path path) {
        return failure(path).isEmpty();
    }

    /// {@return whether it is known not to exist; a folder on the way that is closed hides that}
    public static boolean isMissing(Path path) {
        return failure(path).filter(NoSuchFileException.class::isInstance).isPresent();
    }

    private static Optional<IOException> failure(Path path) {
        try {
            Files.readAttributes(path, BasicFileAttributes.class);
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(failed);
        }
    }

    /// On an older kernel any execute bit counts, and the program's start decides.
    public static boolean isExecutable(Path path) {
        if (KERNEL_ANSWERS) {
            return kernelAllows(path);
        }
        try {
            return ((int) Files.getAttribute(path, "unix:mode") & 0111) != 0;
        } catch (IOException unreachable) {
            return false;
        }
    }

    private static boolean kernelAllows(Path path) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(path.toString());
            return (long) SYSCALL.invokeExact(FACCESSAT2, AT_FDCWD, name, X_OK, AT_EACCESS) == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("syscall(2) threw", unexpected);
        }
    }
}
