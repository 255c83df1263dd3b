package io.stoker.server.history;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces an SQLite history that has gaps with that of a controller which has fewer. That is how
/// a controller that joins, or was away for long, gets what its snapshot lacks. It belongs to the
/// writer, so that the backlog keeps the commands that follow the copy.
public final class HistoryCopy {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCopy.class);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The other controllers.
    @FunctionalInterface
    public interface Source {
        /// Writes the dump of a history that has reached `index` and [#improves] on these gaps.
        ///
        /// @return whether there is one
        boolean fetch(List<Gap> gaps, long index, Path file) throws IOException;
    }

    private final Source source;
    private final Path file;
    private long dueNanos = System.nanoTime();
    private long pauseNanos = FIRST_PAUSE_NANOS;

    HistoryCopy(Source source, HistoryConfig config) {
        this.source = source;
        this.file = config.directory().resolve("copy.dump");
    }

    /// {@return whether a history with the gaps `offered` has all that one with `own` has, and
    /// more}
    public static boolean improves(List<Gap> offered, List<Gap> own) {
        return length(offered) < length(own)
                && offered.stream()
                        .allMatch(gap ->
                                own.stream()
                                        .anyMatch(other ->
                                                other.fromAt() <= gap.fromAt()
                                                        && gap.untilAt() <= other.untilAt()));
    }

    private static long length(List<Gap> gaps) {
        return gaps.stream().mapToLong(gap -> gap.untilAt() - gap.fromAt() + 1).sum();
    }

    /// {@return whether the database was replaced}
    ///
    /// @param rebuilt times that count as gaps, although the database has rows for them
    boolean run(Connection connection, String cluster, long storedIndex, List<Gap> rebuilt)
            throws SQLException {
        if (System.nanoTime() - dueNanos < 0) {
            return false;
        }
        List<Gap> gaps = new ArrayList<>(rebuilt);
        gaps.addAll(HistoryReader.gaps(connection, 0, Long.MAX_VALUE));
        connection.commit();
        pauseNanos = gaps.isEmpty() ? FIRST_PAUSE_NANOS : Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
        try {
            return !gaps.isEmpty()
                    && source.fetch(gaps, storedIndex, file)
                    && load(connection, cluster);
        } catch (IOException | SQLException failed) {
            connection.rollback();
            LOG.warn(
                    "the history could not be copied from another controller: {}",
                    failed.toString());
            return false;
        } finally {
            boolean _ = file.toFile().delete();
            dueNanos = System.nanoTime() + pauseNanos;
        }
    }

    private boolean load(Connection connection, String cluster) throws SQLException, IOException {
        new Sql("update progress set cluster = ''").run(connection);
        for (String table : Tables.NAMES) {
            if (!table.equals("progress")) {
                new Sql("delete from " + table).run(connection);
            }
        }
        HistoryDump.restore(file, connection, cluster);
        LOG.info("the history was copied from another controller, because it had gaps");
        return true;
    }
}
