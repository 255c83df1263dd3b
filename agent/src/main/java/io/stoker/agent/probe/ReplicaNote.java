package io.stoker.agent.probe;

import io.stoker.model.ReplicaTemplate.Probe;
import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A replica's port and probes, as the file `replica` in its worker's directory keeps them for the
/// next agent.
///
/// @param wasReady whether it has been ready; liveness counts from then on
/// @param engineKey what probes send as a bearer token; empty for none
record ReplicaNote(
        int port, Probe readiness, Optional<Probe> liveness, boolean wasReady, String engineKey) {
    private static final String FILE = "replica";
    private static final int MAX_BYTES = 1_024;

    ReplicaNote ready() {
        return new ReplicaNote(port, readiness, liveness, true, engineKey);
    }

    void write(Path directory) throws IOException {
        AtomicFile.secret(directory.resolve(FILE))
                .write(
                        String.join(
                                "\n",
                                "" + port,
                                readiness.text(),
                                liveness.map(Probe::text).orElse(""),
                                "" + wasReady,
                                engineKey));
    }

    /// {@return the note; empty for other workers, and when the file is damaged}
    static Optional<ReplicaNote> read(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
                return Optional.empty();
            }
            String[] lines = Files.readString(file).split("\n");
            int port = Integer.parseInt(lines[0]);
            boolean wasReady = Boolean.parseBoolean(lines[3]);
            return Probe.parse(lines[1])
                    .filter(_ -> port > 1_023 && port <= 65_535)
                    .map(readiness ->
                            new ReplicaNote(
                                    port,
                                    readiness,
                                    Probe.parse(lines[2]),
                                    wasReady,
                                    lines.length > 4 ? lines[4] : ""));
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }
}
