package io.stoker.server.history;

import io.stoker.spec.document.DatabaseUrls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.postgresql.ds.PGSimpleDataSource;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteDataSource;
import org.sqlite.SQLiteJDBCLoader;

/// Connects to the database and migrates its tables.
final class Database {

    /// The newest migration.
    static final int VERSION = 2;

    static final int READ_SECONDS = 15;

    private static final String NATIVE_DIRECTORY = "org.sqlite.tmpdir";

    private final HistoryConfig config;

    Database(HistoryConfig config) {
        this.config = config;
    }

    /// {@return a connection to tables of this version, without auto-commit}
    Connection migrate() throws SQLException, IOException {
        Files.createDirectories(config.directory());
        // Job records hold environments.
        Files.setPosixFilePermissions(
                config.directory(), PosixFilePermissions.fromString("rwx------"));
        if (!config.shared()) {
            loadSqlite();
        }
        int found;
        try (Connection first = source(60).getConnection()) {
            if (!config.shared()) {
                closeToOthers(first);
            }
            found = version(first);
        }
        if (found > VERSION) {
            throw new SQLException(
                    "its tables have version %d, and this Stoker knows up to %d; upgrade Stoker"
                            .formatted(found, VERSION));
        }
        if (found < VERSION) {
            try {
                Flyway.configure(Database.class.getClassLoader())
                        .dataSource(source(0))
                        .locations("classpath:history")
                        .failOnMissingLocations(true)
                        .placeholders(
                                Map.of(
                                        "key",
                                        config.shared() ? "bigint" : "integer",
                                        "clustered",
                                        config.shared() ? "" : "without rowid"))
                        .load()
                        .migrate();
            } catch (FlywayException failed) {
                throw new SQLException(failed.getMessage(), failed);
            }
        }
        return connect();
    }

    Connection connect() throws SQLException {
        return connect("30s");
    }

    /// PostgreSQL would otherwise keep the locks of a lost connection for hours.
    private Connection connect(String maxIdle) throws SQLException {
        Connection connection = source(60).getConnection();
        try {
            if (config.shared()) {
                new Sql(
                                "select set_config('idle_in_transaction_session_timeout', ?, false), set_config('lock_timeout', '10s', false), set_config('statement_timeout', '60s', false)",
                                maxIdle)
                        .rows(connection, _ -> true);
            }
            connection.setAutoCommit(false);
            return connection;
        } catch (SQLException failed) {
            close(connection);
            throw failed;
        }
    }

    /// Makes the next read fail after [#READ_SECONDS].
    void limitRead(Connection connection) throws SQLException {
        if (config.shared()) {
            connection.setNetworkTimeout(Runnable::run, READ_SECONDS * 1_000);
            return;
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READ_SECONDS);
        ProgressHandler.setHandler(
                connection,
                100_000,
                new ProgressHandler() {
                    @Override
                    protected int progress() {
                        return System.nanoTime() - deadline > 0 ? 1 : 0;
                    }
                });
    }

    /// SQLite gives later side files the permissions of the database.
    private static void closeToOthers(Connection connection) throws SQLException, IOException {
        String name =
                new Sql("pragma database_list")
                        .rows(connection, row -> row.getString("file"))
                        .getFirst();
        for (String suffix : List.of("", "-wal", "-shm")) {
            Path file = Path.of(name + suffix);
            if (Files.isRegularFile(file)) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    /// {@return a connection that sees the database as it is now, whatever is written later}
    Connection snapshot() throws SQLException {
        // A backup pauses for as long as its download does.
        Connection connection = connect("0");
        try {
            if (config.shared()) {
                connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            }
            Tables.progress(connection);
            return connection;
        } catch (SQLException failed) {
            close(connection);
            throw failed;
        }
    }

    private static int version(Connection connection) throws SQLException {
        try (ResultSet table =
                connection
                        .getMetaData()
                        .getTables(null, connection.getSchema(), "flyway_schema_history", null)) {
            if (!table.next()) {
                return 0;
            }
        }
        return (int)
                new Sql("select max(cast(version as integer)) from flyway_schema_history")
                        .number(connection);
    }

    private DataSource source(int timeoutSeconds) throws SQLException {
        if (config.shared()) {
            PGSimpleDataSource postgres = new PGSimpleDataSource();
            postgres.setConnectTimeout(5);
            postgres.setSocketTimeout(timeoutSeconds);
            postgres.setLoginTimeout(10);
            postgres.setReWriteBatchedInserts(true);
            postgres.setApplicationName("stoker");
            try {
                postgres.setUrl(config.url());
            } catch (IllegalArgumentException withPassword) {
                throw new SQLException(
                        "expected a URL such as jdbc:postgresql://HOST/DATABASE?user=NAME");
            }
            return postgres;
        }
        SQLiteConfig options = new SQLiteConfig();
        options.setJournalMode(SQLiteConfig.JournalMode.WAL);
        options.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
        options.setBusyTimeout(2_000);
        options.setJournalSizeLimit(16 << 20);
        options.setGetGeneratedKeys(false);
        SQLiteDataSource sqlite = new SQLiteDataSource(options);
        sqlite.setUrl(config.url());
        return sqlite;
    }

    /// The driver unpacks a library, which each `kill -9` would leave behind in the temporary
    /// folder.
    private void loadSqlite() throws IOException, SQLException {
        synchronized (SQLiteJDBCLoader.class) {
            if (System.getProperty(NATIVE_DIRECTORY) != null) {
                return;
            }
            Path folder = Files.createDirectories(config.directory().resolve("native"));
            try (Stream<Path> old = Files.list(folder)) {
                for (Path file : old.toList()) {
                    Files.deleteIfExists(file);
                }
            }
            System.setProperty(NATIVE_DIRECTORY, folder.toString());
            try {
                SQLiteJDBCLoader.initialize();
            } catch (Exception failed) {
                System.clearProperty(NATIVE_DIRECTORY);
                throw new SQLException(
                        "SQLite's library cannot be loaded from %s; the disk must have room and allow execution"
                                .formatted(folder),
                        failed);
            }
        }
    }

    /// {@return the cause of a failure in one line, with its remedy}
    String explain(Exception failure) {
        Throwable cause =
                failure instanceof java.sql.BatchUpdateException batch
                                && batch.getNextException() != null
                        ? batch.getNextException()
                        : failure;
        String text =
                (cause instanceof SQLException
                                ? String.valueOf(cause.getMessage())
                                : cause.toString())
                        .strip()
                        .replaceAll("\\s+", " ");
        String state = cause instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
        String remedy = "";
        if (text.contains("SQLITE_NOTADB") || text.contains("SQLITE_CORRUPT")) {
            remedy =
                    "; the file is damaged: restore a backup, or move it away to begin a new history";
        } else if (text.contains("SQLITE_BUSY")) {
            remedy = "; end the program that holds the lock";
        } else if (text.contains("SQLITE_FULL")
                || text.contains("SQLITE_IOERR")
                || state.equals("53100")) {
            remedy = "; check the disk's free space";
        } else if (state.startsWith("28")) {
            remedy = "; check the user and password of the setting history";
        }
        return DatabaseUrls.withoutPassword(text) + remedy;
    }

    static void close(Connection connection) {
        try {
            connection.close();
        } catch (SQLException alreadyBroken) {
            // Its transaction is rolled back either way.
        }
    }
}
