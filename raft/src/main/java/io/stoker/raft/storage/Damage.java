package io.stoker.raft.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A file of the journal that is damaged, outdated or missing, while other files hold what it held.
///
/// @param repair makes the journal fit for Ratis; only while Ratis is not running
public record Damage(Path file, String problem, Repair repair) {

    @FunctionalInterface
    public interface Repair {
        void run() throws IOException;
    }

    /// {@return damage to a file that the journal does without}
    static Damage unneeded(Path file, String problem) {
        return new Damage(file, problem, () -> Files.deleteIfExists(file));
    }

    public String describe() {
        return "journal file %s: %s".formatted(file, problem);
    }
}
