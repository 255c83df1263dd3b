package io.stoker.server.audit;

import io.stoker.model.edge.AtomicFile;
import io.stoker.model.edge.SmallFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of an audit log: `audit.log`, which grows, and older ones named after their last line.
///
/// @param directory where they lie
public record AuditFiles(Path directory) {

    private static final Logger LOG = LoggerFactory.getLogger(AuditFiles.class);
    private static final String NEWEST = "audit.log";

    /// Full files that are kept: a gibibyte.
    private static final int MOST_FILES = 16;

    /// Enough for the longest line.
    private static final int TAIL_BYTES = 64 << 10;

    Path newest() {
        return directory.resolve(NEWEST);
    }

    /// Beside the folder, which holds only lines of the log.
    private Path endNote() {
        return directory.resolveSibling(directory.getFileName() + ".end");
    }

    /// The end of a log.
    record Tail(long number, String hash) {}

    /// What is found when a log is read again.
    ///
    /// @param lines how many are as they were written, from the oldest on
    /// @param last number and hash of the last of them; who keeps these elsewhere can prove later
    ///   that nobody wrote the log anew
    /// @param damage where the first line is that is not as it was written, and why; empty for none
    public record Finding(long lines, String last, String damage) {}

    /// {@return all files, oldest first}
    private List<Path> files() throws IOException {
        List<Path> all = new ArrayList<>();
        try (Stream<Path> found = Files.list(directory)) {
            found.filter(path -> path.getFileName().toString().matches("audit-\\d{18}\\.log"))
                    .sorted()
                    .forEach(all::add);
        }
        if (Files.exists(newest())) {
            all.add(newest());
        }
        return all;
    }

    Tail tail() throws IOException {
        List<String> last = newest(1);
        return last.isEmpty()
                ? new Tail(0, AuditEntry.NOTHING_BEFORE)
                : new Tail(
                        AuditEntry.numberOf(last.getFirst()), AuditEntry.hashOf(last.getFirst()));
    }

    /// Notes where the synced log ends, so that a log without its end is not taken for a shorter
    /// one.
    void noteEnd(Tail end) throws IOException {
        AtomicFile.secret(endNote()).write(end.number() + " " + end.hash());
    }

    /// {@return the noted end, if it is after this one}
    Optional<Tail> lostEnd(Tail found) throws IOException {
        Path note = endNote();
        String text =
                Files.exists(note)
                        ? new String(SmallFile.bytes(note, TAIL_BYTES), StandardCharsets.UTF_8)
                        : "";
        return Optional.of(text)
                .filter(one -> one.matches("\\d{1,18} \\p{XDigit}{64}"))
                .map(one -> new Tail(Long.parseLong(one.split(" ")[0]), one.split(" ")[1]))
                .filter(end -> end.number() > found.number() && !end.hash().equals(found.hash()));
    }

    String describeLoss(Tail found, Tail end) {
        return "%s: expected lines up to %d, found them up to %d"
                .formatted(newest(), end.number(), found.number());
    }

    /// {@return the newest lines, oldest first}
    public List<String> newest(int most) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : files().reversed()) {
            lines.addAll(0, end(file, most - lines.size()));
            if (lines.size() >= most) {
                break;
            }
        }
        return lines;
    }

    private static List<String> end(Path file, int most) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
            long size = open.length();
            long from = size;
            List<String> lines = List.of();
            while (from > 0 && lines.size() <= most) {
                from = Math.max(0, from - Math.max(TAIL_BYTES, size - from));
                byte[] bytes = new byte[(int) (size - from)];
                open.seek(from);
                open.readFully(bytes);
                lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
            }
            return lines.subList(Math.max(0, lines.size() - most), lines.size());
        }
    }

    /// A line that a crash left without its end was never complete: it goes.
    void cutTornLine() throws IOException {
        if (!Files.exists(newest())) {
            return;
        }
        try (RandomAccessFile open = new RandomAccessFile(newest().toFile(), "rw")) {
            long end = open.length();
            while (end > 0) {
                open.seek(end - 1);
                if (open.read() == '\n') {
                    break;
                }
                end--;
            }
            open.setLength(end);
        }
    }

    /// Gives the full file its name for good, and lets the oldest go.
    void shelve(long lastNumber) throws IOException {
        Files.move(newest(), directory.resolve("audit-%018d.log".formatted(lastNumber)));
        List<Path> full = files();
        for (int i = 0; i < full.size() - MOST_FILES; i++) {
            Files.delete(full.get(i));
            LOG.warn(
                    "deleted {}, because the audit log keeps {} full files",
                    full.get(i),
                    MOST_FILES);
        }
    }

    /// Reads everything again and looks whether each line is as it was written and where it was
    /// written.
    public Finding verify() throws IOException {
        long lines = 0;
        String before = "";
        long number = 0;
        List<Path> files = files();
        // Where files were let go, the first line is taken at its word.
        boolean cut = files.size() > MOST_FILES;
        for (Path file : files) {
            // This reader replaces bytes that are no UTF-8, so their line is named as damaged.
            try (BufferedReader reader =
                    new BufferedReader(
                            new InputStreamReader(
                                    Files.newInputStream(file), StandardCharsets.UTF_8))) {
                int inFile = 0;
                for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                    inFile++;
                    long own = AuditEntry.numberOf(line);
                    boolean first = lines == 0;
                    boolean whole =
                            first && cut
                                    ? !AuditEntry.hashOf(line).isEmpty()
                                    : AuditEntry.follows(
                                                    line,
                                                    first ? AuditEntry.NOTHING_BEFORE : before)
                                            && own == number + 1;
                    if (!whole) {
                        return new Finding(
                                lines,
                                number + " " + before,
                                "%s:%d: expected line %d as it was written, found another"
                                        .formatted(file, inFile, number + 1));
                    }
                    lines++;
                    number = own;
                    before = AuditEntry.hashOf(line);
                }
            }
        }
        Tail found = new Tail(number, before);
        return new Finding(
                lines,
                number + " " + before,
                lostEnd(found).map(end -> describeLoss(found, end)).orElse(""));
    }
}
