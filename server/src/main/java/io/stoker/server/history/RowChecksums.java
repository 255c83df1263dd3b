package io.stoker.server.history;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.sqlite.Function;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.core.Codes;

/// Finds a changed value in an SQLite history, which SQLite's own check cannot see.
///
/// The table `checksums` holds the sum of the rows' checksums for each table. Temporary triggers
/// keep it in the writer's transactions, and count those changes in `summed`. Stored triggers count
/// every program's changes in `changes`. If the counts differ, an operator or an earlier release
/// has written rows, and the sum is taken anew. A migration that adds a column must run [#ACCEPT].
final class RowChecksums {

    /// Makes the next check take the rows as they are.
    static final String ACCEPT = "update checksums set changes = changes + 1";

    private static final String FUNCTION = "row_checksum";

    private RowChecksums() {}

    /// A table whose rows are not those that were written.
    static final class Mismatch extends SQLiteException {
        private static final long serialVersionUID = 1;

        Mismatch(String table) {
            super(
                    "a value in the table %s is not the one that was written".formatted(table),
                    SQLiteErrorCode.SQLITE_CORRUPT);
        }
    }

    /// @param unsummed changes that are not in `total`
    private record Stored(long total, long unsummed) {}

    /// Makes this connection keep the sums. It writes only what the file lacks.
    static void keep(Connection connection) throws SQLException {
        Function.create(connection, FUNCTION, new Checksum());
        new Sql(
                        "create table if not exists checksums (name varchar primary key, total bigint not null, changes bigint not null, summed bigint not null) without rowid")
                .run(connection);
        for (String table : Tables.NAMES) {
            if (stored(connection, table).isEmpty()) {
                new Sql("insert into checksums values (?, 0, exists (select 1 from", table)
                        .then(table + "), 0)")
                        .run(connection);
            }
            String added = " + " + checksum(connection, table, "new");
            String removed = " - " + checksum(connection, table, "old");
            follow(connection, table, "insert", added);
            follow(connection, table, "update", added + removed);
            follow(connection, table, "delete", removed);
        }
        connection.commit();
    }

    private static void follow(Connection connection, String table, String event, String change)
            throws SQLException {
        String when =
                "%1$s_%2$s after %2$s on %1$s begin update checksums set".formatted(table, event);
        String end = "where name = '%s'; end".formatted(table);
        new Sql("create trigger if not exists count_" + when)
                .then("changes = changes + 1")
                .then(end)
                .run(connection);
        new Sql("create temporary trigger sum_" + when)
                .then("summed = summed + 1, total = total" + change)
                .then(end)
                .run(connection);
    }

    /// Reads all rows in the caller's transaction, and throws a [Mismatch] for a changed one.
    ///
    /// @return statements for the writer that add other programs' changes to the sums
    static List<Sql> compare(Connection connection) throws SQLException {
        Function.create(connection, FUNCTION, new Checksum());
        List<Sql> corrections = new ArrayList<>();
        for (String table : Tables.NAMES) {
            for (Stored stored : stored(connection, table)) {
                long found =
                        new Sql("select sum(" + checksum(connection, table, table))
                                .then(") from " + table)
                                .number(connection);
                if (stored.unsummed() != 0) {
                    corrections.add(
                            new Sql(
                                    "update checksums set total = total + ?, summed = summed + ? where name = ?",
                                    found - stored.total(),
                                    stored.unsummed(),
                                    table));
                } else if (found != stored.total()) {
                    throw new Mismatch(table);
                }
            }
        }
        return corrections;
    }

    private static List<Stored> stored(Connection connection, String table) throws SQLException {
        return new Sql("select total, changes - summed from checksums where name = ?", table)
                .rows(connection, row -> new Stored(row.getLong(1), row.getLong(2)));
    }

    /// {@return the expression for the checksum of a table's row with this name}
    private static String checksum(Connection connection, String table, String row)
            throws SQLException {
        return new Sql("select name from pragma_table_info(?)", table)
                .rows(connection, column -> column.getString(1)).stream()
                        .map(column -> row + ".\"" + column.replace("\"", "\"\"") + "\"")
                        .collect(Collectors.joining(", ", FUNCTION + "(", ")"));
    }

    /// 32 bits, so that the sum of two billion rows still fits.
    private static final class Checksum extends Function {
        private final CRC32C crc = new CRC32C();
        private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);

        @Override
        protected void xFunc() throws SQLException {
            crc.reset();
            for (int i = 0; i < args(); i++) {
                int type = value_type(i);
                crc.update(type);
                if (type == Codes.SQLITE_INTEGER) {
                    crc.update(number.clear().putLong(value_long(i)).flip());
                } else if (value_blob(i) instanceof byte[] bytes) {
                    crc.update(bytes);
                }
            }
            result(crc.getValue());
        }
    }
}
