package io.stoker.raft.storage;

import io.stoker.model.edge.AtomicFile;
import io.stoker.raft.api.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Whose journal a directory holds: one line of text in it.
///
/// @param cluster the cluster, which names the directory of the Raft group as well
/// @param id id of the member in the Raft group: its name, and for all but the first member of a
///   cluster `~` and a number that makes it new
public record Seat(UUID cluster, String id) {

    /// What a journal of the first release belongs to, which kept no such file.
    private static final Seat FIRST_RELEASE =
            new Seat(UUID.fromString("73746f6b-6572-4a6f-8572-6e616c000001"), "m1");

    /// Id of a seat that nobody has taken yet.
    private static final String FREE = "-";

    private static final String FILE = "seat";
    private static final Pattern LINE = Pattern.compile("cluster ([0-9a-f-]{36}) seat (\\S{1,90})");

    /// {@return the seat that `directory` was written for; empty when there is no journal in it}
    public static Optional<Seat> read(Path directory) throws JournalException {
        Optional<Seat> noted =
                Progress.read(directory)
                        .map(Progress::seat)
                        .filter(seat -> Files.isDirectory(seat.group(directory)));
        if (noted.isEmpty()) {
            return readFile(directory);
        }
        // The file has no checksum. It is right where it differs only after a join under 0.4.0.
        try {
            Optional<Seat> found = readFile(directory);
            boolean joined =
                    found.isPresent()
                            && !found.equals(noted)
                            && StoredMembers.read(found.get().group(directory))
                                    .orElse(List.of())
                                    .contains(found.get().id());
            return joined ? found : noted;
        } catch (JournalException damaged) {
            return noted;
        }
    }

    /// {@return the file's damage, if it does not name this seat}
    Optional<Damage> damage(Path directory) {
        String problem;
        try {
            if (readFile(directory).equals(Optional.of(this))) {
                return Optional.empty();
            }
            problem = "it names another cluster or controller";
        } catch (JournalException damaged) {
            problem = "it is damaged or missing";
        }
        return Optional.of(new Damage(directory.resolve(FILE), problem, () -> write(directory)));
    }

    /// A journal without its seat must not be taken for an empty directory.
    private static Optional<Seat> none(Path directory) throws JournalException {
        String[] groups = directory.toFile().list((_, name) -> name.matches("[0-9a-f-]{36}"));
        if (groups != null && groups.length > 0) {
            throw new JournalException(
                    "journal file %s is missing. Write the line 'cluster %s seat NAME' into it, with this controller's name; after an interrupted `stoker restore`, restore into an empty directory again"
                            .formatted(directory.resolve(FILE), groups[0]));
        }
        return Optional.empty();
    }

    private static Optional<Seat> readFile(Path directory) throws JournalException {
        Path file = directory.resolve(FILE);
        try {
            if (!Files.exists(file)) {
                return Files.isDirectory(FIRST_RELEASE.group(directory))
                        ? Optional.of(FIRST_RELEASE)
                        : none(directory);
            }
            Matcher line = LINE.matcher(Files.readString(file).strip());
            if (line.matches()) {
                return Optional.of(new Seat(UUID.fromString(line.group(1)), line.group(2)));
            }
            throw new JournalException(
                    "journal file %s: expected 'cluster ID seat ID', found something else. %s"
                            .formatted(file, LogCheck.WAY_OUT));
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new JournalException(
                    "journal file %s cannot be read: %s".formatted(file, unreadable), unreadable);
        }
    }

    /// {@return the seat of the first member of a new cluster, whoever that will be}
    public static Seat free(UUID cluster) {
        return new Seat(cluster, FREE);
    }

    /// {@return this seat, taken by a member of this name if it was free}
    public Seat takenBy(String name) {
        return id.equals(FREE) ? new Seat(cluster, name) : this;
    }

    /// Writes the line in one step, before anything else of the journal.
    public void write(Path directory) throws IOException {
        AtomicFile.of(directory.resolve(FILE))
                .writeDurably("cluster %s seat %s\n".formatted(cluster, id));
    }

    /// {@return the name of the member that sits there}
    public String name() {
        return name(id);
    }

    /// {@return the name of the member whose id in the Raft group is `id`}
    public static String name(String id) {
        int number = id.indexOf('~');
        return number < 0 ? id : id.substring(0, number);
    }

    /// {@return whether this member may begin a cluster of its own, for nobody let it in}
    public boolean founder() {
        return id.indexOf('~') < 0;
    }

    /// {@return id of the Raft group} A cell is a part of a cluster with a journal of its own.
    /// There is one, which has the cluster's id; further ones would be further groups of the same
    /// server.
    public UUID cell() {
        return cluster;
    }

    /// {@return where the Raft group's files are}
    public Path group(Path directory) {
        return directory.resolve(cell().toString());
    }
}
