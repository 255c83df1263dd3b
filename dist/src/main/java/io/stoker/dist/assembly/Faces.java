package io.stoker.dist.assembly;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Where other machines reach a cluster, in a file: a controller leaves it for `stoker certs join`,
/// a node keeps it from when it joined.
///
/// @param agents where agents connect, `HOST:PORT`; empty when that port speaks no TLS
/// @param api the API's URL, empty when the nodes cannot reach it
/// @param controllers whether other controllers reach this one
public record Faces(String agents, String api, boolean controllers) {

    private static final String FILE = "reached-at";
    private static final String CONTROLLERS = "controllers";

    /// Nobody reaches it.
    public static final Faces NONE = new Faces("", "", false);

    /// {@return what lies in a directory, empty when nothing does}
    public static Optional<Faces> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(file);
        if (lines.size() < 2) {
            throw new IOException(file + ": expected two lines, found " + lines.size());
        }
        return Optional.of(new Faces(lines.get(0), lines.get(1), lines.contains(CONTROLLERS)));
    }

    /// Writes it.
    void write(Path directory) throws IOException {
        Files.writeString(
                directory.resolve(FILE),
                agents + "\n" + api + "\n" + (controllers ? CONTROLLERS + "\n" : ""));
    }
}
