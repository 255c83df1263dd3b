package io.stoker.server.history;

import io.stoker.spec.document.DatabaseUrls;
import java.nio.file.Path;

/// Where the history is kept, and for how long.
///
/// @param url a JDBC URL of SQLite or PostgreSQL
/// @param directory for SQLite's native library and a backup that waits to be restored
/// @param retentionMillis of jobs, attempts, faults and hourly sums; daily sums are kept for good
/// @param maxBytes of jobs; beyond it the oldest are deleted
public record HistoryConfig(String url, Path directory, long retentionMillis, long maxBytes) {

    private static final String POSTGRESQL = "jdbc:postgresql:";
    private static final String SQLITE = "jdbc:sqlite:";

    public HistoryConfig {
        if (!url.startsWith(POSTGRESQL) && !url.startsWith(SQLITE)) {
            throw new IllegalArgumentException(
                    "history: expected off, jdbc:postgresql://HOST/DATABASE or jdbc:sqlite:FILE, found "
                            + DatabaseUrls.withoutPassword(url));
        }
    }

    /// @param url empty for SQLite in the data directory
    public static HistoryConfig of(String url, Path data, long retentionMillis) {
        Path directory = data.resolve("history").toAbsolutePath();
        // As a URI, because the driver would read a `?` in the path as the start of options.
        return new HistoryConfig(
                url.isEmpty() ? SQLITE + directory.resolve("history.db").toUri() : url,
                directory,
                retentionMillis,
                Long.MAX_VALUE);
    }

    public HistoryConfig withMaxBytes(long bytes) {
        return new HistoryConfig(url, directory, retentionMillis, bytes);
    }

    /// {@return whether other controllers write to the same database}
    boolean shared() {
        return url.startsWith(POSTGRESQL);
    }

    /// {@return the SQLite file, for messages}
    String file() {
        return url.substring(SQLITE.length()).replaceFirst("^file:(//)?", "");
    }

    /// {@return where `stoker restore` leaves the history of a backup}
    public Path restoreFile() {
        return directory.resolve("restore.dump");
    }

    @Override
    public String toString() {
        return DatabaseUrls.withoutPassword(url);
    }
}
