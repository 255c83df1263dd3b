package io.stoker.agent.os;

import static java.lang.foreign.MemorySegment.NULL;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// A new mount namespace in which one folder covers a mount point, made without a program. The node
/// does not see that mount, and its own later mounts reach the namespace. For Linux, as root.
///
/// @param shared whether mounts that are made elsewhere in the namespace reach the node
public record MountNamespace(Path source, Path target, boolean shared) {

    private static final MethodHandle UNSHARE =
            Libc.function("unshare", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    // From sched.h and sys/mount.h.
    private static final int CLONE_NEWNS = 0x20000;
    private static final long MS_BIND = 0x1000;
    private static final long MS_REC = 0x4000;
    private static final long MS_SLAVE = 0x80000;

    /// Moves the calling thread into it.
    ///
    /// @return false if the kernel refuses the namespace or the mount
    boolean enter() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment from = arena.allocateFrom(source.toString());
            MemorySegment to = arena.allocateFrom(target.toString());
            return (int) UNSHARE.invokeExact(CLONE_NEWNS) == 0
                    && (shared
                            ? mount(NULL, to, MS_SLAVE)
                            : mount(NULL, arena.allocateFrom("/"), MS_SLAVE | MS_REC))
                    && mount(from, to, MS_BIND);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("unshare(2) or mount(2) threw", unexpected);
        }
    }

    private static boolean mount(MemorySegment from, MemorySegment to, long flags)
            throws Throwable {
        return (int) Tmpfs.MOUNT.invokeExact(from, to, NULL, flags, NULL) == 0;
    }
}
