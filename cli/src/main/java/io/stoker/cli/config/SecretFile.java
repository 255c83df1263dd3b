package io.stoker.cli.config;

import io.stoker.model.edge.AtomicFile;
import io.stoker.spec.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Files that only their owner can read, such as the one with a token.
public final class SecretFile {
    private static final int MAX_BYTES = 64 << 10;

    private SecretFile() {}

    /// {@return the file's text, empty when there is none}
    public static Optional<String> read(Path file) throws IOException {
        return Files.exists(file)
                ? Optional.of(TextInput.read(file, MAX_BYTES).strip())
                        .filter(text -> !text.isEmpty())
                : Optional.empty();
    }

    /// Writes the file as a whole or not at all; nobody else can read it at any time.
    public static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        AtomicFile.secret(file).write(text + "\n");
    }
}
