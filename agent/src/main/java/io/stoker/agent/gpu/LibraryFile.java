package io.stoker.agent.gpu;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.stoker.agent.machine.KernelFiles;
import io.stoker.agent.os.Libc;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The file from which NVIDIA's library was loaded. A process goes on with the library that it has,
/// while new ones get what a package has put in its place.
///
/// @param path as the loader found it, usually a link to a file with the version in its name
/// @param identity of the file at that time; empty if there was none
record LibraryFile(Path path, Map<String, Object> identity) {
    private static final int MAX_PATH_BYTES = 4_096;

    /// {@return the file that holds a loaded function}
    @SuppressWarnings("restricted")
    static LibraryFile of(MemorySegment function) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment info = arena.allocate(ADDRESS, 4);
            var dladdr = Libc.function("dladdr", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
            if ((int) dladdr.invokeExact(function, info) == 0) {
                return new LibraryFile(Path.of("/dev/null/unknown"), Map.of());
            }
            Path path = Path.of(info.get(ADDRESS, 0).reinterpret(MAX_PATH_BYTES).getString(0));
            return new LibraryFile(path, identity(path));
        } catch (Throwable unexpected) {
            throw new IllegalStateException("dladdr(3) threw", unexpected);
        }
    }

    private static Map<String, Object> identity(Path path) {
        try {
            return Files.readAttributes(path, "fileKey,size,lastModifiedTime");
        } catch (IOException removed) {
            return Map.of();
        }
    }

    boolean replaced() {
        return !identity(path).equals(identity);
    }

    /// {@return whether the file's name now has another version than the loaded kernel module}
    boolean differsFromModule(Path root) {
        try {
            String version =
                    String.valueOf(path.toRealPath().getFileName()).replaceFirst(".*\\.so\\.", "");
            List<String> module =
                    List.of(
                            KernelFiles.text(root.resolve("proc/driver/nvidia/version"))
                                    .split("\\s+"));
            return version.matches("\\d+(\\.\\d+)+")
                    && module.size() > 1
                    && !module.contains(version);
        } catch (IOException removed) {
            return false;
        }
    }
}
