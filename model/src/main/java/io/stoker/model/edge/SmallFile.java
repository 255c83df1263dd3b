package io.stoker.model.edge;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a whole file up to a limit. It counts what it reads, because a pipe, a device or a growing
/// file does not tell its size.
public final class SmallFile {

    private SmallFile() {}

    /// The file is over its limit. The message names both.
    public static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1;

        private TooLargeException(Path file, int maxBytes) {
            super(
                    "%s: expected a file of at most %s, found a larger one; check that it is the right file"
                            .formatted(file, size(maxBytes)));
        }
    }

    /// {@return the bytes of a file, which may be a pipe}
    public static byte[] bytes(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new TooLargeException(file, maxBytes);
            }
            return bytes;
        }
    }

    /// {@return the UTF-8 text of a file, which may be a pipe}
    public static String text(Path file, int maxBytes) throws IOException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes(file, maxBytes)))
                .toString();
    }

    /// {@return the UTF-8 text of a regular file} For files that a job can replace: opening a named
    /// pipe would block.
    public static String regularText(Path file, int maxBytes) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + ": expected a regular file");
        }
        return text(file, maxBytes);
    }

    private static String size(int bytes) {
        if (bytes % (1 << 20) == 0) {
            return (bytes >> 20) + " MiB";
        }
        return bytes % (1 << 10) == 0 ? (bytes >> 10) + " KiB" : bytes + " bytes";
    }
}
