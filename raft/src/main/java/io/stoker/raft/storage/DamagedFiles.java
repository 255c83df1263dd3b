package io.stoker.raft.storage;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The folder in which damaged files are kept, each with a note that says what was wrong. Only an
/// operator deletes it, which ends the alert.
public final class DamagedFiles {

    private static final String NOTE = ".txt";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss.SSS").withZone(ZoneOffset.UTC);
    private static final Logger LOG = LoggerFactory.getLogger(DamagedFiles.class);

    private final Path folder;

    /// The folder is within the group's, because Ratis takes each folder beside that for a group.
    public DamagedFiles(Path group) {
        this.folder = group.resolve("damaged");
    }

    /// Keeps the file's content under a second name, and logs it. The file itself stays.
    ///
    /// @param outcome what it means for the cluster
    void keep(Path file, String problem, String outcome) throws IOException {
        LOG.warn(
                "Journal file {}: {}. {}. It is kept in {}; check the disk, then delete that folder",
                file,
                problem,
                outcome,
                folder);
        Files.createDirectories(folder);
        String name = TIME.format(Instant.now()) + "-" + file.getFileName();
        Files.writeString(folder.resolve(name + NOTE), "%s: %s\n".formatted(file, problem));
        if (Files.exists(file)) {
            // A link needs no room, and no readable sectors.
            try {
                Files.createLink(folder.resolve(name), file);
            } catch (FileAlreadyExistsException keptAlready) {
                // The same file with a second problem.
            } catch (IOException | UnsupportedOperationException noLinks) {
                Files.copy(file, folder.resolve(name));
            }
        }
    }

    /// {@return how many findings the folder holds}
    public int count() {
        String[] notes = folder.toFile().list((_, name) -> name.endsWith(NOTE));
        return notes == null ? 0 : notes.length;
    }
}
