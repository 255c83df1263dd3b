package io.stoker.server.history;

import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.PGConnection;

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
        List<T> all = new ArrayList<>();
        forEach(connection, reader, all::add);
        return all;
    }

    <T> void forEach(Connection connection, Row<T> reader, Consumer<T> action) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(text)) {
            bind(statement, values);
            statement.setFetchSize(200);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    action.accept(reader.read(rows));
                }
            }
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
                            ? storable(statement, text.replace('\0', '\uFFFD'))
                            : values.get(i));
        }
    }

    /// Escapes what the database's encoding may lack. A job's record keeps the original.
    private static String storable(PreparedStatement statement, String text) throws SQLException {
        String encoding =
                statement.getConnection() instanceof PGConnection postgres
                        ? String.valueOf(postgres.getParameterStatus("server_encoding"))
                        : "UTF8";
        if (encoding.equals("UTF8") || encoding.equals("SQL_ASCII")) {
            return text;
        }
        CharsetEncoder encoder =
                Charset.forName(encoding.replace("WIN", "windows-"), StandardCharsets.US_ASCII)
                        .newEncoder();
        return text.chars()
                .mapToObj(one ->
                        encoder.canEncode((char) one)
                                ? Character.toString(one)
                                : "U+%04X".formatted(one))
                .collect(Collectors.joining());
    }
}
