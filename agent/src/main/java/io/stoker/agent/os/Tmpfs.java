package io.stoker.agent.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// Mounts file systems in memory without starting a program. For 64-bit Linux, as root.
final class Tmpfs {
    static final MethodHandle MOUNT =
            Libc.function(
                    "mount",
                    FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS));
    private static final MethodHandle UNMOUNT =
            Libc.function("umount2", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle STATVFS =
            Libc.function("statvfs", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));

    private static final long NOSUID_NODEV = 2 | 4;

    /// The same bit for `statvfs` and `mount`.
    private static final long NOEXEC = 8;

    private static final int DETACH_NOFOLLOW = 2 | 8;

    // In `struct statvfs`, as indexes of longs.
    private static final int BLOCK_BYTES = 1;
    private static final int BLOCKS = 2;
    private static final int FLAGS = 9;

    private Tmpfs() {}

    /// Mounts an empty one that all may write to, with the size and the `noexec` of `model`.
    static void mount(Path folder, Path model) throws IOException {
        boolean mounted;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment like = arena.allocate(JAVA_LONG, 32);
            boolean known =
                    (int) STATVFS.invokeExact(arena.allocateFrom(model.toString()), like) == 0;
            long bytes =
                    like.getAtIndex(JAVA_LONG, BLOCK_BYTES) * like.getAtIndex(JAVA_LONG, BLOCKS);
            long flags = NOSUID_NODEV | like.getAtIndex(JAVA_LONG, FLAGS) & NOEXEC;
            MemorySegment type = arena.allocateFrom("tmpfs");
            MemorySegment target = arena.allocateFrom(folder.toString());
            MemorySegment options = arena.allocateFrom("mode=1777,size=" + bytes);
            mounted = known && (int) MOUNT.invokeExact(type, target, type, flags, options) == 0;
        } catch (Throwable unexpected) {
            throw new IllegalStateException("mount(2) threw", unexpected);
        }
        if (!mounted) {
            throw new IOException(folder + ": the kernel refuses to mount a tmpfs there");
        }
    }

    /// Does nothing where nothing is mounted. The memory is free once no file is open.
    static void unmount(Path folder) {
        try (Arena arena = Arena.ofConfined()) {
            int _ =
                    (int)
                            UNMOUNT.invokeExact(
                                    arena.allocateFrom(folder.toString()), DETACH_NOFOLLOW);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("umount2(2) threw", unexpected);
        }
    }
}
