package io.stoker.cli.core;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/// Which Stoker this is.
public final class Version {
    /// The version of this build.
    public static final String NUMBER = read();

    private Version() {}

    /// {@return name, version, runtime and commit on one line}
    public static String line() {
        // The launcher passes what its build recorded, so the jars stay reproducible.
        String commit = System.getProperty("stoker.commit", "");
        return "stoker %s (Java %s, %s)%s"
                .formatted(
                        NUMBER,
                        Runtime.version(),
                        System.getProperty("os.name") + " " + System.getProperty("os.arch"),
                        commit.isEmpty() ? "" : ", commit " + commit);
    }

    private static String read() {
        try (InputStream in =
                Objects.requireNonNull(Version.class.getResourceAsStream("version.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
