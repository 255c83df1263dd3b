package io.stoker.model.edge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Chooses where zstd, Netty and SQLite unpack their native code. The temporary folder, their
/// default, is mounted `noexec` on hardened machines. Safe for any thread.
public final class NativeLibraries {
    /// zstd and Netty delete their file once it is loaded.
    private static final List<String> PROPERTIES =
            List.of(
                    "ZstdTempFolder",
                    "io.netty.native.workdir",
                    "org.apache.ratis.thirdparty.io.netty.native.workdir");

    private NativeLibraries() {}

    public static Path temporary() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /// Call it before the first use of zstd or Netty. A folder that the user has named stays.
    public static void prepare() {
        prepare(temporary());
    }

    /// @param fallback the folder to try after the temporary one
    public static void prepare(Path fallback) {
        List<String> unset =
                PROPERTIES.stream().filter(name -> System.getProperty(name) == null).toList();
        if (!unset.isEmpty()) {
            folder(temporary(), fallback)
                    .map(Path::toString)
                    .ifPresent(found -> unset.forEach(name -> System.setProperty(name, found)));
        }
    }

    /// {@return the first folder in which this process can create a file and execute it}
    public static Optional<Path> folder(Path... preferred) {
        Stream<Path> usual =
                Stream.of(
                                System.getProperty("java.io.tmpdir"),
                                System.getenv("XDG_RUNTIME_DIR"),
                                "/var/tmp",
                                "/dev/shm",
                                System.getProperty("user.home"),
                                System.getProperty("java.home"))
                        .filter(Objects::nonNull)
                        .map(Path::of);
        return Stream.concat(Stream.of(preferred), usual)
                .map(Path::toAbsolutePath)
                .filter(NativeLibraries::allowsExecution)
                .findFirst();
    }

    private static boolean allowsExecution(Path folder) {
        try {
            Path probe = Files.createTempFile(folder, ".stoker-probe", "");
            try {
                Files.write(probe, new byte[1]);
                Files.setPosixFilePermissions(probe, PosixFilePermissions.fromString("rwx------"));
                return Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (UnsupportedOperationException windows) {
            return true;
        } catch (IOException notWritable) {
            return false;
        }
    }
}
