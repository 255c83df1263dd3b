package io.stoker.server.history;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// A statement or a part of one, with the values of its `?`. Users' text is always a value.
record Sql(String text, List<Object> values) {

    Sql(String text, Object... values) {
        this(text, List.of(values));
    }

    /// Reads one row.
    @FunctionalInterface
    interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    Sql then(String more, Object... others) {
        return then(new Sql(more, others));
    }

    Sql then(Sql more) {
        return new Sql(
                text + " " + more.text,
                Stream.concat(values.stream(), more.values.stream()).toList());
    }

    <T> List<T> rows(Connection connection, Row<T> reader) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(text)) {
            bind(statement, values);
            List<T> all = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    all.add(reader.read(rows));
                }
            }
            return all;
        }
    }

    /// {@return the one number that the query selects; 0 for null}
    long number(Connection connection) throws SQLException {
        return rows(connection, row -> row.getLong(1)).getFirst();
    }

    /// {@return the rows changed}
    int run(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(text)) {
            bind(statement, values);
            return statement.executeUpdate();
        }
    }

    /// Inserts rows that have a value for each column of the table.
    static void insert(
            Connection connection, String table, String onConflict, List<List<Object>> rows)
            throws SQLException {
        if (rows.isEmpty()) {
            return;
        }
        String text =
                "insert into %s values (%s) %s"
                        .formatted(table, marks(rows.getFirst().size()), onConflict);
        try (PreparedStatement statement = connection.prepareStatement(text)) {
            for (List<Object> row : rows) {
                bind(statement, row);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    static String marks(int count) {
        return String.join(",", Collections.nCopies(count, "?"));
    }

    private static void bind(PreparedStatement statement, List<Object> values) throws SQLException {
        for (int i = 0; i < values.size(); i++) {
            // PostgreSQL stores no NUL in text, and one refused row would block all later ones.
            statement.setObject(
                    i + 1,
                    values.get(i) instanceof String text
                            ? text.replace('\0', '\uFFFD')
                            : values.get(i));
        }
    }
}
