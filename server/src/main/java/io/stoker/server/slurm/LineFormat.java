package io.stoker.server.slurm;

import io.stoker.server.pace.ServedRequest;
import io.stoker.spec.document.Suggestions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The lines of `squeue` and `sinfo`. In `--format`, `%.8j` is 8 wide and right-aligned, `%8j`
/// left-aligned, `%#P` as wide as its widest value, and `%j` unpadded. `--Format` says `name:.8`,
/// with 20 by default.
final class LineFormat<T> {
    private static final Pattern LETTER = Pattern.compile("%([.#-]?)(\\d{0,4})([a-zA-Z%])");
    private static final Pattern NAMED = Pattern.compile("([\\w/-]+)(?::(\\.?)(\\d{0,4})(.*))?");
    private static final int NAMED_WIDTH = 20;
    private static final int WIDEST = -1;

    private record Column<T>(
            String before, Field<T> field, boolean right, int width, String after) {}

    private final List<Column<T>> columns = new ArrayList<>();

    /// @param usual the `--format` that holds when the options give none
    /// @throws IllegalArgumentException for a field that does not exist
    LineFormat(List<Field<T>> known, Map<String, String> options, String usual) {
        String format = options.getOrDefault("format", usual);
        if (options.containsKey("Format") && !options.containsKey("format")) {
            for (String word : options.get("Format").split(",")) {
                if (!word.isBlank()) {
                    addNamed(known, word);
                }
            }
        } else if (format.equals("%all")) {
            known.forEach(field ->
                    columns.add(new Column<>(columns.isEmpty() ? "" : "|", field, false, 0, "")));
        } else {
            addLetters(known, format);
        }
    }

    private void addLetters(List<Field<T>> known, String format) {
        Matcher found = LETTER.matcher(format);
        int from = 0;
        while (found.find()) {
            Field<T> field =
                    found.group(3).equals("%") ? text("%") : byLetter(known, found.group(3));
            int width = found.group(2).isEmpty() ? 0 : Integer.parseInt(found.group(2));
            columns.add(
                    new Column<>(
                            format.substring(from, found.start()),
                            field,
                            found.group(1).equals("."),
                            found.group(1).equals("#") ? WIDEST : width,
                            ""));
            from = found.end();
        }
        columns.add(new Column<>(format.substring(from), text(""), false, 0, ""));
    }

    private void addNamed(List<Field<T>> known, String word) {
        Matcher found = NAMED.matcher(word.stripLeading());
        if (!found.matches()) {
            throw new IllegalArgumentException(
                    "--Format: expected NAME or NAME:WIDTH, found " + word);
        }
        int width =
                found.group(3) == null
                        ? NAMED_WIDTH
                        : found.group(3).isEmpty() ? 0 : Integer.parseInt(found.group(3));
        columns.add(
                new Column<>(
                        "",
                        byName(known, found.group(1)),
                        ".".equals(found.group(2)),
                        width,
                        found.group(4) == null ? "" : found.group(4)));
    }

    private static <T> Field<T> text(String text) {
        return new Field<>("", "", text, _ -> text);
    }

    private static <T> Field<T> byLetter(List<Field<T>> known, String letter) {
        return known.stream()
                .filter(field -> field.letters().contains(letter))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "Invalid format specification: %s; the letters are %s"
                                        .formatted(
                                                letter,
                                                known.stream()
                                                        .map(Field::letters)
                                                        .collect(Collectors.joining()))));
    }

    private static <T> Field<T> byName(List<Field<T>> known, String name) {
        List<String> all = new ArrayList<>();
        for (Field<T> field : known) {
            for (String own : field.names().split(" ")) {
                if (own.equalsIgnoreCase(name)) {
                    return field;
                }
                all.add(own);
            }
        }
        throw new IllegalArgumentException(
                "Invalid format specification: " + name + Suggestions.hint(name, all));
    }

    /// {@return the order that `--sort` names: letters or names, each with `-` for descending}
    static <T> Comparator<T> order(List<Field<T>> known, String sort) {
        Comparator<T> order = (_, _) -> 0;
        for (String word : sort.split(",")) {
            String key = word.replaceFirst("^[-+#]+", "");
            if (!key.isEmpty()) {
                Field<T> field = key.length() == 1 ? byLetter(known, key) : byName(known, key);
                Comparator<T> one = Comparator.comparing(row -> sortKey(field.value().apply(row)));
                order = order.thenComparing(word.startsWith("-") ? one.reversed() : one);
            }
        }
        return order;
    }

    // Numbers compare by value, and a duration with more parts is the longer one.
    static String sortKey(String value) {
        String parts = value.matches("[\\d:-]+") ? String.valueOf(value.split("[:-]").length) : "";
        return (value.matches("\\d+_.*") ? "1" : parts)
                + Pattern.compile("\\d{1,18}")
                        .matcher(value)
                        .replaceAll(number ->
                                "0".repeat(18 - number.group().length()) + number.group());
    }

    List<Field<T>> fields() {
        return columns.stream().map(Column::field).toList();
    }

    String text(boolean header, List<T> rows) {
        int[] widths = columns.stream().mapToInt(column -> width(column, header, rows)).toArray();
        var text = new StringBuilder();
        if (header) {
            line(text, widths, Field::title);
        }
        rows.forEach(row -> line(text, widths, field -> value(field, row)));
        return text.toString();
    }

    private int width(Column<T> column, boolean header, List<T> rows) {
        return column.width() != WIDEST
                ? column.width()
                : rows.stream()
                        .mapToInt(row -> value(column.field(), row).length())
                        .reduce(header ? column.field().title().length() : 0, Math::max);
    }

    private String value(Field<T> field, T row) {
        return SlurmWords.printable(field.value().apply(ServedRequest.step(row)));
    }

    private void line(StringBuilder text, int[] widths, Function<Field<T>, String> value) {
        ColumnTable.withRoom(text);
        for (int i = 0; i < widths.length; i++) {
            Column<T> column = columns.get(i);
            text.append(column.before())
                    .append(cell(value.apply(column.field()), widths[i], column.right()))
                    .append(column.after());
        }
        text.append('\n');
    }

    private static String cell(String text, int width, boolean right) {
        if (width == 0) {
            return text;
        }
        String cut = text.length() > width ? text.substring(0, width) : text;
        String pad = " ".repeat(width - cut.length());
        return right ? pad + cut : cut + pad;
    }

    /// A column of `squeue` or `sinfo`.
    ///
    /// @param letters its letters in `--format`; empty when it has none
    /// @param names its names in `--Format`, separated by spaces
    record Field<T>(String letters, String names, String title, Function<T, String> value) {}
}
