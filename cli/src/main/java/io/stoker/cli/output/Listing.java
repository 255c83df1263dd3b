package io.stoker.cli.output;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.client.Items;
import io.stoker.client.Query;
import io.stoker.client.RecordJson;
import io.stoker.client.Reply;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.json.Json;
import io.stoker.spec.json.JsonWriter;
import io.stoker.spec.json.YamlWriter;
import io.stoker.spec.text.CsvText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// How a list of one kind of thing is printed in each format.
///
/// @param kind the word before the name in `-o name`, such as `job`
/// @param name what `-o name` prints of each
/// @param columns of the table, in order
public record Listing<T>(String kind, Function<T, Object> name, List<Column<T>> columns) {
    public Listing {
        columns = List.copyOf(columns);
    }

    /// Where a column is printed.
    public enum Place {
        EVERYWHERE,
        /// Newer than the others: CSV has it last, so that no column moves.
        LAST_IN_CSV,
        ONLY_CSV,
        ONLY_TABLE
    }

    /// One column.
    ///
    /// @param wide whether only `-o wide` shows it
    /// @param notable rows for which a table shows it although it is wide
    /// @param fields what `cell` and `notable` read, as paths of the API; none for the whole item
    public record Column<T>(
            String title,
            boolean right,
            boolean wide,
            @Nullable Predicate<T> notable,
            Place place,
            UnaryOperator<String> paint,
            Function<T, @Nullable Object> cell,
            List<String> fields) {
        private Column(String title, boolean right, Function<T, @Nullable Object> cell) {
            this(
                    title,
                    right,
                    false,
                    null,
                    Place.EVERYWHERE,
                    UnaryOperator.identity(),
                    cell,
                    List.of());
        }

        String text(T item) {
            return Cells.text(cell.apply(item));
        }

        boolean inTable(boolean wideTable, List<T> items) {
            return place != Place.ONLY_CSV
                    && (wideTable
                            || !wide
                            || (notable != null && items.stream().anyMatch(notable)));
        }

        private boolean mayShow(OutputFormat format) {
            return format == OutputFormat.CSV
                    ? place != Place.ONLY_TABLE
                    : place != Place.ONLY_CSV
                            && (format == OutputFormat.WIDE || !wide || notable != null);
        }

        /// {@return a column of text}
        public static <T> Column<T> left(String title, Function<T, @Nullable Object> cell) {
            return new Column<>(title, false, cell);
        }

        /// {@return a column of numbers}
        public static <T> Column<T> right(String title, Function<T, @Nullable Object> cell) {
            return new Column<>(title, true, cell);
        }

        /// {@return the same column, only shown by `-o wide`}
        public Column<T> onlyWide() {
            return new Column<>(title, right, true, null, place, paint, cell, fields);
        }

        public Column<T> onlyWideUnless(Predicate<T> anyRow) {
            return new Column<>(title, right, true, anyRow, place, paint, cell, fields);
        }

        public Column<T> lastInCsv() {
            return at(Place.LAST_IN_CSV);
        }

        public Column<T> onlyCsv() {
            return at(Place.ONLY_CSV);
        }

        public Column<T> onlyTable() {
            return at(Place.ONLY_TABLE);
        }

        private Column<T> at(Place newPlace) {
            return new Column<>(title, right, wide, notable, newPlace, paint, cell, fields);
        }

        /// {@return the same column, its cells coloured}
        public Column<T> painted(UnaryOperator<String> newPaint) {
            return new Column<>(title, right, wide, notable, place, newPaint, cell, fields);
        }

        /// {@return the same column, which reads only these fields, such as `status.state`}
        public Column<T> from(String... paths) {
            return from(List.of(paths));
        }

        public Column<T> from(List<String> paths) {
            return new Column<>(title, right, wide, notable, place, paint, cell, paths);
        }

        /// {@return the same column for rows that contain its items}
        public <R> Column<R> within(Function<R, T> item) {
            Predicate<T> own = notable;
            return new Column<>(
                    title,
                    right,
                    wide,
                    own == null ? null : row -> own.test(item.apply(row)),
                    place,
                    paint,
                    row -> cell.apply(item.apply(row)),
                    fields);
        }
    }

    /// {@return the query, which asks only for the fields that this format shows} The columns must
    /// read the item's name too.
    public Query narrow(Query query, OutputFormat format) {
        boolean whole = format.isDocument();
        Set<String> paths = new LinkedHashSet<>();
        for (Column<T> column : columns) {
            if (column.mayShow(format)) {
                whole |= column.fields().isEmpty();
                paths.addAll(column.fields());
            }
        }
        return whole ? query : query.with("fields", String.join(",", paths));
    }

    /// {@return the items that the parameters name; all of them where there are no parameters}
    public List<T> named(Arguments arguments, List<T> items) {
        List<String> names = arguments.names(kind);
        List<T> found =
                items.stream()
                        .filter(item -> names.isEmpty() || names.contains(nameOf(item)))
                        .toList();
        for (String wanted : names) {
            if (found.stream().map(this::nameOf).noneMatch(wanted::equals)) {
                throw new CliFailure(
                        ExitCode.NOT_FOUND,
                        "there is no %s %s%s"
                                .formatted(
                                        kind,
                                        wanted,
                                        Suggestions.hint(
                                                wanted,
                                                items.stream().map(this::nameOf).toList())));
            }
        }
        return found;
    }

    private String nameOf(T item) {
        return name.apply(item).toString();
    }

    /// Prints the [#named] items of a list that the server sent.
    public void printNamed(Arguments arguments, Session session, Items<T> items) {
        if (arguments.positionals().isEmpty()) {
            print(session, format(arguments), items);
            return;
        }
        List<T> found = named(arguments, items.values());
        List<Json> all = items.json().at("items").items();
        List<Json> lines =
                found.stream().map(item -> all.get(items.values().indexOf(item))).toList();
        print(
                session,
                format(arguments),
                new Json.Obj(Map.of("items", new Json.Arr(lines))),
                found,
                lines);
    }

    /// {@return the format the user asked for}
    public static OutputFormat format(Arguments arguments) {
        if (arguments.has("--json")) {
            return OutputFormat.JSON;
        }
        return arguments.text("-o").map(OutputFormat::named).orElse(OutputFormat.TABLE);
    }

    /// Prints a list that the server sent.
    public void print(Session session, OutputFormat format, Items<T> items) {
        print(session, format, items.json(), items.values(), items.json().at("items").items());
        noteCut(session, items.values().size(), items.total());
    }

    /// Prints one resource that the server sent; as a table it is a list of one.
    public void print(Session session, OutputFormat format, Reply<T> reply) {
        printOne(session, format, reply.json(), reply.value());
    }

    public void printOne(Session session, OutputFormat format, Json json, T item) {
        print(session, format, json, List.of(item), List.of(json));
    }

    /// Prints a list that the verb made.
    ///
    /// @param whole what `-o json` and `-o yaml` print
    public void print(Session session, OutputFormat format, Json whole, List<T> items) {
        print(session, format, whole, items, items.stream().map(RecordJson::write).toList());
    }

    /// The same, with what `-o jsonl` prints.
    public void print(
            Session session, OutputFormat format, Json whole, List<T> items, List<Json> lines) {
        switch (format) {
            case TABLE, WIDE -> table(session, format == OutputFormat.WIDE, items);
            case CSV -> csv(session, items, true);
            case JSON -> session.out().println(JsonWriter.pretty(whole));
            case YAML -> session.out().print(YamlWriter.write(whole));
            case JSONL -> lines.forEach(line -> session.out().println(JsonWriter.line(line)));
            case NAME ->
                    items.forEach(item -> session.out().println(kind + "/" + name.apply(item)));
        }
    }

    /// Prints something that is no list: as JSON or YAML where that is asked for, else by `text`.
    public static void printDocument(
            Session session, OutputFormat format, Json json, Runnable text) {
        switch (format) {
            case JSON -> session.out().println(JsonWriter.pretty(json));
            case JSONL -> session.out().println(JsonWriter.line(json));
            case YAML -> session.out().print(YamlWriter.write(json));
            case TABLE, WIDE, NAME, CSV -> text.run();
        }
    }

    /// Prints what a verb has made, changed or deleted: the object, or a line for people.
    public static void report(Arguments arguments, Session session, Json object, String line) {
        printDocument(session, format(arguments), object, () -> session.out().println(line));
    }

    /// {@return what is printed of an action that leaves no object to show}
    ///
    /// @param object as `-o name` prints it, such as `secret/hf`
    public static Json done(String action, String object) {
        Map<String, Json> fields = new LinkedHashMap<>();
        fields.put("kind", Json.of("Done"));
        fields.put("action", Json.of(action));
        fields.put("object", Json.of(object));
        return new Json.Obj(fields);
    }

    /// {@return an object's last state, with what only the reply to its submission has}
    public static Json withSubmission(Json last, Json submitted) {
        Map<String, Json> fields = new LinkedHashMap<>(last.fields());
        for (String key : List.of("cluster", "workflow", "warnings")) {
            if (!submitted.at(key).absent()) {
                fields.put(key, submitted.at(key));
            }
        }
        return new Json.Obj(fields);
    }

    /// Prints an object after a wait for it, if a document is asked for. After a stream of lines,
    /// JSON is one more line.
    public static void printFinal(Arguments arguments, Session session, Json object) {
        OutputFormat format = format(arguments);
        boolean line = format == OutputFormat.JSON && arguments.has("-f");
        printDocument(session, line ? OutputFormat.JSONL : format, object, () -> {});
        session.out().flush();
    }

    void table(Session session, boolean wide, List<T> items) {
        List<Column<T>> shown =
                columns.stream().filter(column -> column.inTable(wide, items)).toList();
        Table table =
                new Table(
                        shown.stream()
                                .map(column ->
                                        new Table.Heading(
                                                column.title(), column.right(), column.paint()))
                                .toList());
        for (T item : items) {
            List<String> cells = new ArrayList<>(shown.size());
            for (Column<T> column : shown) {
                cells.add(dashed(column.text(item)));
            }
            table.row(cells);
        }
        int columnsOfTerminal =
                session.terminal().outInteractive() && !wide ? session.terminal().columns() : 0;
        table.print(session.out(), session.ink(), columnsOfTerminal);
    }

    void csv(Session session, List<T> items, boolean header) {
        List<Column<T>> ordered =
                columns.stream()
                        .filter(column -> column.place() != Place.ONLY_TABLE)
                        .sorted(Comparator.comparing(column -> column.place() == Place.LAST_IN_CSV))
                        .toList();
        if (header) {
            session.out().println(CsvText.header(ordered, Column::title));
        }
        var lines = new StringBuilder();
        for (T item : items) {
            lines.append(CsvText.row(ordered, column -> column.text(item)))
                    .append(System.lineSeparator());
        }
        session.out().print(lines);
    }

    private static String dashed(String cell) {
        return cell.isEmpty() ? "-" : cell;
    }

    /// Prints a note on standard error if the list was cut.
    public static void noteCut(Session session, long shown, long total) {
        if (total > shown) {
            session.out().flush();
            session.say(
                    "note: %s of %s are shown; raise --limit, or narrow the list"
                            .formatted(shown, total));
        }
    }
}
