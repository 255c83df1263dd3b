package io.stoker.trust;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.FileModes;
import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Stores keys, certificates and invitations durably, readable by their owner only.
final class KeyFiles {

    private static final int MAX_BYTES = 1 << 20;

    private KeyFiles() {}

    static String read(Path file) throws IOException {
        return read(file, MAX_BYTES);
    }

    /// Bytes that are no UTF-8 are replaced, so that the parser names the damaged file.
    static String read(Path file, int maxBytes) throws IOException {
        return new String(SmallFile.bytes(file, maxBytes), StandardCharsets.UTF_8);
    }

    static void write(Path file, String text) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling(".").normalize();
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, FileModes.attributes(directory, 0700));
        }
        AtomicFile.secret(file).writeDurably(text);
    }
}
