package io.stoker.server.history;

import io.stoker.model.edge.FileTree;
import io.stoker.model.edge.NativeLibraries;
import io.stoker.spec.document.DatabaseUrls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.CoreErrorCode;
import org.flywaydb.core.api.FlywayException;
import org.sqlite.Function;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteDataSource;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.SQLiteJDBCLoader;

/// Connects to the database and migrates its tables.
final class Database {

    /// The newest migration.
    static final int VERSION = 3;

    static final int READ_SECONDS = 15;

    private static final String NATIVE_DIRECTORY = "org.sqlite.tmpdir";

    private static final String FOREIGN_TABLES =
            "it has another program's tables; name an empty database in the setting history, or an empty schema with currentSchema=NAME";

    private final HistoryConfig config;
    private final SqliteFile file = new SqliteFile();

    Database(HistoryConfig config) {
        this.config = config;
    }

    SqliteFile file() {
        return file;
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
        try (Connection first = source(60, 30).getConnection()) {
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
                        .dataSource(source(0, 0))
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
                throw notMigrated(failed);
            }
        }
        Connection connection = connect();
        try {
            if (!config.shared()) {
                RowChecksums.keep(connection);
            }
            return connection;
        } catch (SQLException failed) {
            close(connection);
            throw failed;
        }
    }

    /// Flyway's own advice is for those who run Flyway.
    private static SQLException notMigrated(FlywayException failed) {
        if (failed.getErrorCode() == CoreErrorCode.NON_EMPTY_SCHEMA_WITHOUT_SCHEMA_HISTORY_TABLE) {
            return new SQLException(FOREIGN_TABLES, failed);
        }
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException refusal) {
                return refusal;
            }
        }
        return new SQLException(failed.getMessage(), failed);
    }

    Connection connect() throws SQLException {
        return connect(30);
    }

    private Connection connect(int idleSeconds) throws SQLException {
        Optional<String> moved = file.moved();
        if (moved.isPresent()) {
            throw new SQLException(moved.get() + "; try again");
        }
        Connection connection = source(60, idleSeconds).getConnection();
        try {
            if (!config.shared()) {
                Function.create(connection, "lower", new Lower(), 1, Function.FLAG_DETERMINISTIC);
            }
            connection.setAutoCommit(false);
            return connection;
        } catch (SQLException failed) {
            close(connection);
            throw failed;
        }
    }

    /// SQLite's own `lower` knows only ASCII.
    private static final class Lower extends Function {
        @Override
        protected void xFunc() throws SQLException {
            result(value_text(0).toLowerCase(Locale.ROOT));
        }
    }

    /// Makes the next read fail after [#READ_SECONDS].
    void limitRead(Connection connection) throws SQLException {
        if (config.shared()) {
            // The server cancels the query. The later timeout is for a server that is silent.
            connection.setNetworkTimeout(Runnable::run, (READ_SECONDS + 2) * 1_000);
            new Sql("set local statement_timeout = '%ds'".formatted(READ_SECONDS)).run(connection);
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
    private void closeToOthers(Connection connection) throws SQLException, IOException {
        String name =
                new Sql("pragma database_list")
                        .rows(connection, row -> row.getString("file"))
                        .getFirst();
        if (!name.isEmpty()) {
            file.locate(Path.of(name));
        }
        for (String suffix : SqliteFile.SUFFIXES) {
            Path one = Path.of(name + suffix);
            if (Files.isRegularFile(one)) {
                Files.setPosixFilePermissions(one, PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    /// {@return a connection that sees the database as it is now, whatever is written later}
    Connection snapshot() throws SQLException {
        // A backup pauses for as long as its download does.
        Connection connection = connect(0);
        try {
            if (config.shared()) {
                new Sql("set transaction isolation level repeatable read").run(connection);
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
        if (new Sql("select count(*) from flyway_schema_history where version is not null")
                                .number(connection)
                        > 0
                && new Sql(
                                        "select count(*) from flyway_schema_history where script = 'V1__tables.sql'")
                                .number(connection)
                        == 0) {
            throw new SQLException(FOREIGN_TABLES);
        }
        return (int)
                new Sql("select max(cast(version as integer)) from flyway_schema_history")
                        .number(connection);
    }

    private DataSource source(int statementSeconds, int idleSeconds) throws SQLException {
        if (config.shared()) {
            return new PostgresSource(config.url(), statementSeconds, idleSeconds);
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
            Path folder = config.directory().resolve("native");
            if (Files.exists(folder)) {
                FileTree.delete(folder);
            }
            Files.createDirectories(folder);
            Path usable = NativeLibraries.folder(folder).orElse(folder);
            Path unpacked = Files.createTempDirectory(usable, "stoker-sqlite");
            System.setProperty(NATIVE_DIRECTORY, unpacked.toString());
            try {
                SQLiteJDBCLoader.initialize();
            } catch (Exception failed) {
                System.clearProperty(NATIVE_DIRECTORY);
                throw new SQLException(
                        "SQLite's library cannot be loaded from %s; the disk must have room and allow execution"
                                .formatted(folder),
                        failed);
            } finally {
                FileTree.delete(unpacked);
            }
        }
    }

    /// {@return the cause of a failure in one line, with its remedy} Damage takes the history down.
    String explain(Exception failure) {
        Throwable cause =
                failure instanceof java.sql.BatchUpdateException batch
                                && batch.getNextException() != null
                        ? batch.getNextException()
                        : failure;
        file.failed(cause);
        String text =
                (cause instanceof SQLException
                                ? String.valueOf(cause.getMessage())
                                : cause.toString())
                        .strip()
                        .replaceAll("\\s+", " ");
        return DatabaseUrls.withoutPassword(text) + remedy(cause);
    }

    private String remedy(Throwable cause) {
        String state =
                switch (cause) {
                    case SQLiteException sqlite ->
                            SQLiteErrorCode.getErrorCode(sqlite.getResultCode().code & 0xff).name();
                    case SQLException sql -> String.valueOf(sql.getSQLState());
                    default -> "";
                };
        String damaged =
                " damaged: restore a backup, or move %s away to begin a new history"
                        .formatted(config.file());
        if (cause instanceof RowChecksums.Mismatch) {
            return "; the file is%s. To keep its rows as they are, run in it with sqlite3: %s"
                    .formatted(damaged, RowChecksums.ACCEPT);
        }
        return switch (state) {
            case "SQLITE_NOTADB", "SQLITE_CORRUPT" -> "; the file is" + damaged;
            // SQLite stores the tables' definitions as text, without a checksum.
            case "SQLITE_ERROR" -> "; the file may be" + damaged;
            case "SQLITE_READONLY", "SQLITE_CANTOPEN" ->
                    "; let the controller's user write to %s and its folder"
                            .formatted(config.file());
            case "SQLITE_BUSY", "55P03" -> "; end the program that holds the lock";
            case "SQLITE_FULL", "SQLITE_IOERR", "53100" -> "; check the disk's free space";
            case "SQLITE_INTERRUPT", "57014" ->
                    "; a read may take %d s: ask for a shorter time or fewer jobs"
                            .formatted(READ_SECONDS);
            case "28000", "28P01", "08004" ->
                    "; check the user and password of the setting history, and pg_hba.conf";
            case "42501" ->
                    "; let the user of the setting history own the database, or run in it: GRANT USAGE, CREATE ON SCHEMA public TO that user";
            case "3D000" -> "; create it: CREATE DATABASE NAME OWNER USER";
            case "08001", "25006" ->
                    "; the setting history must name a running primary, or all servers with commas between them";
            default -> "";
        };
    }

    static void close(Connection connection) {
        try {
            connection.close();
        } catch (SQLException alreadyBroken) {
            // Its transaction is rolled back either way.
        }
    }
}
