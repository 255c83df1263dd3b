package io.stoker.agent.os;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Forces files that other processes wrote to their disk, with the rights of the calling thread.
public final class FileSync {
    private static final int EINVAL = 22;
    private static final int SYNC_FILE_RANGE_WRITE = 2;

    private static final MethodHandle FSYNC = withErrno("fsync");
    private static final MethodHandle SYNCFS = withErrno("syncfs");
    private static final MethodHandle START_WRITING =
            Libc.function(
                    "sync_file_range",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_LONG,
                            ValueLayout.JAVA_INT));

    private FileSync() {}

    /// Syncs files and folders. All writes begin before the first wait, so that one commit of the
    /// file system's journal serves them all.
    ///
    /// @return those that exist and cannot be opened
    public static List<Path> files(Collection<Path> paths) throws IOException {
        Map<Path, Descriptor> opened = new LinkedHashMap<>();
        List<Path> closed = new ArrayList<>();
        try {
            for (Path path : paths) {
                try {
                    opened.put(path, Descriptor.readOnly(path));
                } catch (IOException refused) {
                    if (!EffectiveAccess.isMissing(path)) {
                        closed.add(path);
                    }
                }
            }
            opened.values().forEach(FileSync::startWriting);
            for (Map.Entry<Path, Descriptor> one : opened.entrySet()) {
                call(FSYNC, one.getValue(), one.getKey());
            }
        } finally {
            opened.values().forEach(Descriptor::close);
        }
        return closed;
    }

    /// Syncs the whole file system of a path, through the nearest folder that can be opened.
    public static void fileSystem(Path path) throws IOException {
        for (Path at = path; at != null; at = at.getParent()) {
            Descriptor opened;
            try {
                opened = Descriptor.readOnly(at);
            } catch (IOException refused) {
                continue;
            }
            try (opened) {
                call(SYNCFS, opened, path);
                return;
            }
        }
        throw new IOException(path + " cannot be opened");
    }

    private static void startWriting(Descriptor file) {
        try {
            // The sync that follows reports any error.
            int _ = (int) START_WRITING.invokeExact(file.number(), 0L, 0L, SYNC_FILE_RANGE_WRITE);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("sync_file_range(2) threw", unexpected);
        }
    }

    private static void call(MethodHandle sync, Descriptor file, Path name) throws IOException {
        int errno;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            int result = (int) sync.invokeExact(state, file.number());
            errno = result == 0 ? 0 : state.get(ValueLayout.JAVA_INT, 0);
        } catch (Throwable unexpected) {
            throw new IllegalStateException("a sync threw", unexpected);
        }
        // EINVAL: this kind of file has nothing to sync, as a folder on some file servers.
        if (errno != 0 && errno != EINVAL) {
            throw new IOException(name + ": " + describe(errno));
        }
    }

    private static String describe(int errno) {
        return switch (errno) {
            case 5 -> "Input/output error";
            case 28 -> "No space left on device";
            case 30 -> "Read-only file system";
            case 122 -> "Disk quota exceeded";
            default -> "errno " + errno;
        };
    }

    private static MethodHandle withErrno(String name) {
        return Libc.function(
                name,
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT),
                Linker.Option.captureCallState("errno"));
    }
}
