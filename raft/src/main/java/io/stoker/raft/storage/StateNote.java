package io.stoker.raft.storage;

import io.stoker.model.edge.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Which state a controller had when it stopped: one line of text beside the journal.
///
/// @param command index of the last command that the state knew
/// @param stateHash see [SnapshotFiles#hash]
public record StateNote(long command, String stateHash) {

    private static final String FILE = "stopped-with";
    private static final Pattern LINE =
            Pattern.compile("command (\\d{1,18}) snapshot ([0-9a-f]{64})");

    /// {@return the note in a journal's directory; empty when there is none that can be read: it is
    /// no part of the journal. The first release hashed the state in a way that changes with each
    /// version, and said `state` in this place.}
    public static Optional<StateNote> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        Matcher line = LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
        return line.matches()
                ? Optional.of(new StateNote(Long.parseLong(line.group(1)), line.group(2)))
                : Optional.empty();
    }

    /// Writes the note in one step.
    public static void write(Path directory, StateNote note) throws IOException {
        AtomicFile.of(directory.resolve(FILE))
                .write("command %d snapshot %s\n".formatted(note.command, note.stateHash));
    }
}
