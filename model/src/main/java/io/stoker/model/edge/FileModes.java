package io.stoker.model.edge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Unix permissions, where the file system has them. On Windows a file inherits the access list of
/// its folder, and a user's profile is private.
public final class FileModes {
    private FileModes() {}

    public static boolean supported(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /// {@return the attributes for creating a file or folder} The umask applies, and there are no
    /// setuid bits.
    public static FileAttribute<?>[] attributes(Path path, int mode) {
        return supported(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions(mode))}
                : new FileAttribute<?>[0];
    }

    public static void set(Path path, int mode) throws IOException {
        if (supported(path)) {
            Files.setPosixFilePermissions(path, permissions(mode));
        }
    }

    private static Set<PosixFilePermission> permissions(int mode) {
        return Stream.of(PosixFilePermission.values())
                .filter(one -> (mode & 0400 >> one.ordinal()) != 0)
                .collect(Collectors.toSet());
    }
}
