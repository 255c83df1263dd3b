package io.stoker.server.history;

import io.stoker.model.edge.ClockSteps;
import io.stoker.model.image.StateImage;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that writes the backlog. It retries for as long as the database is unavailable.
final class HistoryWriter implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryWriter.class);
    private static final long BATCH_MILLIS = 250;
    private static final long RETRY_MILLIS = 1_000;
    private static final long PROBE_NANOS = 5_000_000_000L;
    private static final long PRUNE_MILLIS = 60_000;
    private static final long MEASURE_MILLIS = 600_000;
    private static final int MEASURED_AT_ONCE = 50_000;
    private static final String SET_ASIDE = "set aside: ";
    private static final String NEWER_THAN_JOURNAL =
            "it is newer than the journal, which came back from an older copy, and is kept as it is; name an empty database in the setting history";
    private static final int MAX_REMOVED_NODES = 100_000;

    private final HistoryConfig config;
    private final Database database;
    private final SqliteFile file;
    private final Runnable closeReaders;
    private final Backlog backlog;
    private final Recorder recorder;
    private final LongSupplier clock;
    private final String cluster;
    private final CompletableFuture<Void> tried = new CompletableFuture<>();
    private final Map<Integer, String> removedNodes = new ConcurrentHashMap<>();
    private volatile boolean opened;
    private volatile String failure = "";
    private volatile @Nullable Corrections corrections;
    private volatile @Nullable HistoryCopy copy;

    /// The time whose rows were made from a snapshot, which knows less than the commands.
    private List<Gap> rebuilt = List.of();

    private long storedIndex;
    private long probedNanos = System.nanoTime();
    private long pruneAt;
    private long measureAt;
    private SizeScan scan;
    private long cutOffAt;
    private boolean hasOldRecords = true;
    private final long startedAt;

    /// How far the database was when it was opened.
    private Tables.Position found = new Tables.Position(0, 0);

    /// @param generation of the file that they were computed from
    private record Corrections(int generation, List<Sql> statements) {}

    HistoryWriter(
            HistoryConfig config,
            Database database,
            Backlog backlog,
            Recorder recorder,
            LongSupplier clock,
            String cluster,
            Runnable closeReaders) {
        this.file = database.file();
        this.closeReaders = closeReaders;
        this.config = config;
        this.database = database;
        this.backlog = backlog;
        this.recorder = recorder;
        this.clock = clock;
        this.startedAt = clock.getAsLong();
        this.cluster = cluster;
        this.scan = new SizeScan(config.maxBytes(), MEASURED_AT_ONCE);
    }

    @Override
    public void run() {
        try {
            while (true) {
                try (Connection connection = open()) {
                    try {
                        while (!file.suspect() && file.moved().isEmpty() && !file.changed()) {
                            boolean eager = step(connection);
                            if (copy instanceof HistoryCopy one
                                    && one.run(connection, cluster, storedIndex, rebuilt)) {
                                rebuilt = List.of();
                                readStored(connection);
                            }
                            file.written();
                            backlog.await(BATCH_MILLIS, eager);
                        }
                    } finally {
                        release(connection);
                    }
                } catch (SQLException | IOException | RuntimeException failed) {
                    fail(failed);
                    backlog.await(RETRY_MILLIS, false);
                }
            }
        } catch (InterruptedException stopped) {
            backlog.fail(new HistoryUnavailableException("the controller is shutting down"));
        }
    }

    /// Completes a moved file with its log, which only the open connections still find.
    private void release(Connection connection) throws InterruptedException {
        file.release();
        closeReaders.run();
        Optional<String> moved = file.moved();
        if (moved.isEmpty()) {
            return;
        }
        LOG.warn("{}; the history is opened again, and filled with what it lacks", moved.get());
        try {
            connection.rollback();
            connection.setAutoCommit(true);
            while (new Sql("pragma wal_checkpoint(truncate)").number(connection) != 0) {
                fail(new SQLException(moved.get() + ", and a backup or a report still reads it"));
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (SQLException failed) {
            LOG.warn("the former history may lack its newest rows: {}", failed.getMessage());
        }
    }

    private Connection open() throws SQLException, IOException {
        file.prepare();
        Connection connection = database.migrate();
        try {
            file.verify(connection);
            boolean empty = Tables.progress(connection).cluster().isEmpty();
            connection.commit();
            if (empty && config.shared() && !Files.exists(config.restoreFile())) {
                HistoryDump.exportSqlite(config, cluster);
            }
            if (Files.exists(config.restoreFile())) {
                HistoryDump.restore(config.restoreFile(), connection, cluster);
            }
            readStored(connection);
        } catch (SQLException | IOException | RuntimeException failed) {
            Database.close(connection);
            noteFailure(failed);
            opened = false;
            throw failed;
        }
        file.written();
        opened = true;
        tried.complete(null);
        return connection;
    }

    private void readStored(Connection connection) throws SQLException {
        found = position(Tables.progress(connection));
        storedIndex = found.index();
        new Sql("select id, name from removed_nodes order by id desc limit ?", MAX_REMOVED_NODES)
                .rows(connection, row -> Map.entry(row.getInt(1), row.getString(2)))
                .forEach(node -> removedNodes.put(node.getKey(), node.getValue()));
        connection.commit();
    }

    void copyFrom(HistoryCopy.Source source) {
        copy = config.shared() ? null : new HistoryCopy(source, config);
    }

    private Tables.Position position(Tables.Progress progress) throws SQLException {
        if (progress.cluster().startsWith(SET_ASIDE)) {
            throw new SQLException(NEWER_THAN_JOURNAL);
        }
        if (!progress.cluster().isEmpty() && !progress.cluster().equals(cluster)) {
            throw new SQLException(
                    "it belongs to another cluster; name an empty database in the setting history");
        }
        return progress.position();
    }

    /// {@return whether the next step can follow at once if there is work}
    private boolean step(Connection connection) throws SQLException {
        writeCorrections(connection);
        // Followers keep their backlog until the leader has written it, for the case that it never
        // does.
        boolean writes = recorder.leads() || !config.shared();
        Optional<Backlog.Batch> batch = backlog.peek();
        if (batch.isEmpty()) {
            return false;
        }
        requireSameJournal(connection);
        if (batch.get().until().index() > storedIndex) {
            storedIndex =
                    writes
                            ? write(connection, batch.get())
                            : position(Tables.progress(connection)).index();
            connection.commit();
        }
        // An idle cluster must notice an outage too.
        if (System.nanoTime() - probedNanos > PROBE_NANOS) {
            Tables.progress(connection);
            connection.commit();
            probedNanos = System.nanoTime();
        }
        if (writes) {
            maintain(connection);
        }
        if (!failure.isEmpty()) {
            LOG.info("the history database {} works again", config);
            failure = "";
        }
        for (Backlog.Task<?> task : backlog.written(storedIndex)) {
            finish(task, connection);
        }
        return writes;
    }

    /// Hands over the result of [RowChecksums#compare], because only this thread writes.
    void correctSums(int generation, List<Sql> statements) {
        corrections = statements.isEmpty() ? null : new Corrections(generation, statements);
    }

    /// {@return whether corrections wait} Another check would compute the same ones again.
    boolean correctsSums() {
        return corrections != null;
    }

    private void writeCorrections(Connection connection) throws SQLException {
        if (corrections instanceof Corrections(int generation, List<Sql> statements)) {
            if (generation == file.generation()) {
                for (Sql statement : statements) {
                    statement.run(connection);
                }
                connection.commit();
            }
            corrections = null;
        }
    }

    /// A new command with an index that the database has already shows that the journal went back.
    /// Job numbers would be used twice.
    private void requireSameJournal(Connection connection) throws SQLException {
        Tables.Position last = backlog.last();
        if (recorder.leads()
                && last.index() <= found.index()
                && last.at() > Math.max(found.at(), startedAt)
                && found.at() > 0) {
            new Sql("update progress set cluster = ?", SET_ASIDE + cluster).run(connection);
            connection.commit();
            var newer = new SQLException(NEWER_THAN_JOURNAL);
            // Readers that find the database closed must find the reason too.
            noteFailure(newer);
            opened = false;
            throw newer;
        }
    }

    private void maintain(Connection connection) throws SQLException {
        long now = clock.getAsLong();
        if (hasOldRecords) {
            hasOldRecords = JobRecords.splitOld(connection);
            connection.commit();
        }
        if (now >= measureAt && !hasOldRecords) {
            scan.step(connection).ifPresent(this::measured);
            connection.commit();
        }
        if (now >= pruneAt) {
            long keepMillis = ClockSteps.SYSTEM.extend(config.retentionMillis());
            boolean more = Tables.prune(connection, now - keepMillis, cutOffAt);
            connection.commit();
            pruneAt = more ? 0 : now + PRUNE_MILLIS;
        }
    }

    private void measured(long deleteBeforeAt) {
        cutOffAt = deleteBeforeAt;
        measureAt = clock.getAsLong() + MEASURE_MILLIS;
        scan = new SizeScan(config.maxBytes(), MEASURED_AT_ONCE);
        if (cutOffAt > 0) {
            LOG.warn(
                    "the history exceeds historyMaxSize: jobs that ended before {} are deleted; usage sums stay",
                    Instant.ofEpochMilli(cutOffAt));
        }
    }

    /// {@return the index that the database has reached}
    private long write(Connection connection, Backlog.Batch batch) throws SQLException {
        Tables.Position stored = position(Tables.lock(connection));
        if (stored.index() < batch.after()) {
            backlog.discard();
            return stored.index();
        }
        if (stored.index() >= batch.until().index()) {
            return stored.index();
        }
        Tables tables = new Tables(stored);
        for (Entry.At one : batch.entries()) {
            if (one.index() > stored.index()) {
                tables.add(one.entry());
                if (one.entry() instanceof Entry.WholeState(StateImage image)
                        && !image.jobs().isEmpty()) {
                    rebuilt =
                            List.of(
                                    new Gap(
                                            rebuilt.isEmpty()
                                                    ? stored.at()
                                                    : rebuilt.getFirst().fromAt(),
                                            image.lastAt()));
                }
            }
            if (one.entry() instanceof Entry.NodeRemoved(int id, String name)
                    && removedNodes.size() < MAX_REMOVED_NODES) {
                removedNodes.put(id, name);
            }
        }
        tables.write(connection, cluster, batch.until());
        return batch.until().index();
    }

    /// A task that fails is no reason to stop writing; a broken connection shows in the next step.
    private <T> void finish(Backlog.Task<T> task, Connection connection) {
        try {
            try {
                // The task may have come with commands that this step has not checked.
                requireSameJournal(connection);
                task.done().complete(task.work().on(connection));
            } finally {
                connection.rollback();
            }
        } catch (SQLException failed) {
            task.done()
                    .completeExceptionally(
                            new HistoryUnavailableException(database.explain(failed)));
        } catch (RuntimeException refused) {
            task.done().completeExceptionally(refused);
        }
    }

    private void fail(Exception failed) {
        noteFailure(failed);
        tried.complete(null);
        backlog.fail(new HistoryUnavailableException(failure));
    }

    private void noteFailure(Exception failed) {
        String reason = database.explain(failed);
        if (!reason.equals(failure)) {
            LOG.warn("the history database {} is unavailable, and jobs go on: {}", config, reason);
        }
        failure = reason;
    }

    /// {@return completes after the first attempt to open the database}
    CompletableFuture<Void> tried() {
        return tried;
    }

    /// {@return whether the tables are of this version and this cluster}
    boolean opened() {
        return opened;
    }

    /// {@return why writing fails; empty while it works}
    String failure() {
        return failure;
    }

    Map<Integer, String> removedNodes() {
        return removedNodes;
    }
}
