package io.stoker.server.history;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.ProgressHandler;

/// Rereads an SQLite history after it is opened and from then on, to find damage before a backup or
/// a report does.
final class BackgroundCheck implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundCheck.class);
    private static final long AVERAGE_BYTES_PER_SECOND = 128 << 10;
    private static final long MIN_REST_SECONDS = 60;
    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int PAUSE_FACTOR = 9;

    /// The log cannot be reused during a read, so from this size on the check does not pause.
    private static final long MAX_WAL_BYTES = 256 << 20;

    private final Database database;
    private final SqliteFile file;
    private final HistoryWriter writer;

    BackgroundCheck(Database database, HistoryWriter writer) {
        this.database = database;
        this.file = database.file();
        this.writer = writer;
    }

    @Override
    public void run() {
        int checked = -1;
        long dueNanos = 0;
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            int generation = file.generation();
            if (writer.opened()
                    && writer.failure().isEmpty()
                    && !writer.correctsSums()
                    && (generation != checked || System.nanoTime() - dueNanos > 0)) {
                check(generation);
                checked = generation;
                long rest = Math.max(MIN_REST_SECONDS, file.bytes("") / AVERAGE_BYTES_PER_SECOND);
                dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(rest);
            }
        }
    }

    private void check(int generation) {
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        try (Connection connection = database.connect()) {
            ProgressHandler.setHandler(connection, 100, new Pace(generation));
            writer.correctSums(generation, SqliteFile.check(connection));
        } catch (SQLException failed) {
            if (!ended(generation)) {
                LOG.warn("the history could not be reread: {}", database.explain(failed));
            }
        }
    }

    private boolean ended(int generation) {
        return Thread.currentThread().isInterrupted() || generation != file.generation();
    }

    /// Takes a tenth of the time of the disk and of one core.
    private final class Pace extends ProgressHandler {
        private final int generation;
        private long resumedNanos = System.nanoTime();

        Pace(int generation) {
            this.generation = generation;
        }

        @Override
        protected int progress() {
            long workedNanos = System.nanoTime() - resumedNanos;
            if (workedNanos > WORK_NANOS) {
                if (file.bytes(SqliteFile.WAL) < MAX_WAL_BYTES) {
                    LockSupport.parkNanos(PAUSE_FACTOR * Math.min(workedNanos, 10 * WORK_NANOS));
                }
                resumedNanos = System.nanoTime();
            }
            return ended(generation) ? 1 : 0;
        }
    }
}
