package io.stoker.server.slurm;

import io.stoker.spec.document.Suggestions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// The tables of `sacct`, `sstat`, `sacctmgr` and `sshare`: in columns, or parsable.
///
/// @param fields by name; an abbreviation means the first that fits
/// @param widths of the fields that are not 10 wide; negative for left alignment
record ColumnTable<T>(
        Map<String, Function<T, String>> fields,
        Map<String, Integer> widths,
        Map<String, String> options) {
    static final int MAX_CHARS = 32 << 20;

    record Column(String name, int width) {}

    String text(String format, Stream<T> rows) {
        if (options.containsKey("helpformat")) {
            return String.join("\n", fields.keySet()) + "\n";
        }
        List<Column> columns = columns(format);
        StringBuilder text = new StringBuilder();
        if (!options.containsKey("noheader")) {
            line(columns, Column::name, text);
            if (!parsable()) {
                line(columns, column -> "-".repeat(Math.abs(column.width())), text);
            }
        }
        rows.forEach(row ->
                line(
                        columns,
                        column -> fields.getOrDefault(column.name(), _ -> "").apply(row),
                        text));
        return text.toString();
    }

    private boolean parsable() {
        return options.containsKey("parsable") || options.containsKey("parsable2");
    }

    private void line(List<Column> columns, Function<Column, String> values, StringBuilder text) {
        String after = parsable() ? options.getOrDefault("delimiter", "|") : " ";
        for (Column column : columns) {
            String value = SlurmWords.printable(values.apply(column));
            withRoom(text).append(parsable() ? value : cell(value, column.width())).append(after);
        }
        if (options.containsKey("parsable2")) {
            text.setLength(text.length() - after.length());
        }
        text.append('\n');
    }

    /// What does not fit ends with a plus.
    private static String cell(String value, int width) {
        int room = Math.abs(width);
        String cut = value.length() > room ? value.substring(0, room - 1) + "+" : value;
        String pad = " ".repeat(room - cut.length());
        return width < 0 ? cut + pad : pad + cut;
    }

    List<Column> columns(String format) {
        List<String> words =
                format.equalsIgnoreCase("ALL")
                        ? List.copyOf(fields.keySet())
                        : List.of(format.replaceFirst("^[,\\s]+", "").split("[,\\s]+"));
        List<Column> columns = new ArrayList<>();
        for (String word : words) {
            String[] parts = word.split("%", 2);
            String name = named(parts[0]);
            boolean given = parts.length > 1 && parts[1].matches("-?[1-9]\\d{0,3}");
            columns.add(
                    new Column(
                            name,
                            given ? Integer.parseInt(parts[1]) : widths.getOrDefault(name, 10)));
        }
        return columns;
    }

    String named(String word) {
        return fields.keySet().stream()
                .filter(one ->
                        !word.isEmpty() && one.regionMatches(true, 0, word, 0, word.length()))
                .min(Comparator.comparing(one -> !one.equalsIgnoreCase(word)))
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "Invalid field requested: \"%s\"%s"
                                        .formatted(word, Suggestions.hint(word, fields.keySet()))));
    }

    static StringBuilder withRoom(StringBuilder text) {
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "expected at most 32 MiB of output, found more; narrow the list with --starttime, --user or --format");
        }
        return text;
    }
}
