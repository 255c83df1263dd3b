package io.stoker.server.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/// Notices when SQLite's files are moved, replaced or damaged. It never opens them, because closing
/// a file would release SQLite's locks. With PostgreSQL it finds nothing.
final class SqliteFile {

    static final String WAL = "-wal";
    static final List<String> SUFFIXES = List.of("", WAL, "-shm");

    private final AtomicInteger generation = new AtomicInteger();
    private volatile @Nullable Path path;
    private volatile boolean suspect;

    /// One for each suffix, as the writer left them; empty while it has no connection.
    private volatile List<Stamp> known = List.of();

    private List<Stamp> released = List.of();
    private Stamp damaged = Stamp.MISSING;
    private @Nullable SQLException damage;

    /// @param key the inode
    private record Stamp(String key, long bytes, FileTime modified) {
        static final Stamp MISSING = new Stamp("", 0, FileTime.fromMillis(0));
    }

    void locate(Path file) {
        path = file;
    }

    /// {@return a number that grows whenever all connections must be closed}
    int generation() {
        return generation.get();
    }

    long bytes(String suffix) {
        return stamp(suffix).bytes();
    }

    private Stamp stamp(String suffix) {
        if (path == null) {
            return Stamp.MISSING;
        }
        try {
            var file = Files.readAttributes(Path.of(path + suffix), BasicFileAttributes.class);
            return new Stamp(String.valueOf(file.fileKey()), file.size(), file.lastModifiedTime());
        } catch (IOException missing) {
            return Stamp.MISSING;
        }
    }

    private List<Stamp> stamps() {
        return SUFFIXES.stream().map(this::stamp).toList();
    }

    /// The writer has opened or written the files.
    void written() {
        if (known.isEmpty() || moved().isEmpty()) {
            known = stamps();
        }
    }

    /// {@return the file that is no longer the one that the writer has open}
    Optional<String> moved() {
        List<Stamp> before = known;
        return Stream.iterate(0, i -> i < before.size(), i -> i + 1)
                .filter(i -> !before.get(i).key().equals(stamp(SUFFIXES.get(i)).key()))
                .findFirst()
                .map(i -> path + SUFFIXES.get(i) + " was moved, deleted or replaced");
    }

    /// {@return whether another program has written to the database or its log}
    boolean changed() {
        return !known.isEmpty() && !known.subList(0, 2).equals(List.of(stamp(""), stamp(WAL)));
    }

    /// Ends the use of all present connections.
    void release() {
        generation.incrementAndGet();
        released = known.isEmpty() ? released : known;
    }

    /// The writer is about to connect. SQLite would apply the log of a moved file to its successor.
    void prepare() throws IOException {
        if (!released.isEmpty() && !released.getFirst().key().equals(stamp("").key())) {
            for (int i = 1; i < SUFFIXES.size(); i++) {
                Stamp left = stamp(SUFFIXES.get(i));
                Path file = Path.of(path + SUFFIXES.get(i));
                if (left.equals(Stamp.MISSING) || !left.key().equals(released.get(i).key())) {
                    continue;
                }
                if (SUFFIXES.get(i).equals(WAL) && left.bytes() > 0) {
                    Files.move(
                            file,
                            Path.of(file + ".set-aside"),
                            StandardCopyOption.REPLACE_EXISTING);
                } else {
                    Files.delete(file);
                }
            }
        }
        released = List.of();
        known = List.of();
    }

    /// Notes a failure of any connection.
    void failed(Throwable cause) {
        if (isDamage(cause)) {
            suspect = true;
        }
    }

    static boolean isDamage(Throwable cause) {
        int code = cause instanceof SQLiteException sqlite ? sqlite.getResultCode().code & 0xff : 0;
        return code == SQLiteErrorCode.SQLITE_CORRUPT.code
                || code == SQLiteErrorCode.SQLITE_NOTADB.code;
    }

    /// {@return whether damage was seen, and [#verify] has not passed since}
    boolean suspect() {
        return suspect;
    }

    /// Checks a suspect file, once for each change of it. Writes would spread the damage.
    void verify(Connection connection) throws SQLException {
        if (!suspect) {
            return;
        }
        Stamp now = stamp("");
        if (damage != null && now.equals(damaged)) {
            throw damage;
        }
        try {
            check(connection);
        } catch (SQLException found) {
            damage = isDamage(found) ? found : null;
            damaged = now;
            throw found;
        }
        damage = null;
        suspect = false;
    }

    /// Throws at the first fault in the pages, tables, indexes and values.
    ///
    /// @return what [RowChecksums#compare] does
    static List<Sql> check(Connection connection) throws SQLException {
        for (String finding :
                new Sql("pragma integrity_check(1)").rows(connection, row -> row.getString(1))) {
            if (!finding.equals("ok")) {
                throw corrupt(finding);
            }
        }
        return RowChecksums.compare(connection);
    }

    static SQLException corrupt(String finding) {
        return new SQLiteException(finding, SQLiteErrorCode.SQLITE_CORRUPT);
    }
}
