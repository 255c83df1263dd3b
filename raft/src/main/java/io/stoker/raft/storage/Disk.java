package io.stoker.raft.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/// How a check reads files.
@FunctionalInterface
interface Disk {

    Disk CACHED =
            (file, out) -> {
                try (InputStream in = Files.newInputStream(file)) {
                    in.transferTo(out);
                }
            };

    void copy(Path file, OutputStream out) throws IOException;

    /// {@return false for a file with a bad sector} A file that cannot be opened, as for its
    /// permissions, is not damaged, so that failure is thrown.
    default boolean copyIfReadable(Path file, OutputStream out) throws FileSystemException {
        try {
            copy(file, out);
            return true;
        } catch (FileSystemException cannotOpen) {
            throw cannotOpen;
        } catch (IOException badSector) {
            return false;
        }
    }

    /// {@return the file, which ends with a damaged entry where a sector is bad}
    default SegmentFile segment(Path file, long start) throws IOException {
        var bytes = new ByteArrayOutputStream((int) Math.min(Files.size(file), 1 << 26));
        boolean readable = copyIfReadable(file, bytes);
        SegmentFile found = SegmentFile.of(bytes.toByteArray(), start);
        return readable ? found : found.unreadableBeyond();
    }
}
