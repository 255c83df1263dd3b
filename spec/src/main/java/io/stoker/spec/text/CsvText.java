package io.stoker.spec.text;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Keeps a spreadsheet from taking users' text in a CSV file for a formula.
public final class CsvText {
    private static final Pattern FORMULA = Pattern.compile("'*\\s*[=+\\-@]");
    private static final Pattern HARMLESS = Pattern.compile("-|[+-]?[\\d.]+");

    private static final String QUOTED = ",;\t\"\n\r";

    private CsvText() {}

    /// {@return the text with an apostrophe in front if it could begin a formula}
    public static String guard(String text) {
        boolean word = text.isEmpty() || Character.isLetterOrDigit(text.charAt(0));
        return !word && FORMULA.matcher(text).lookingAt() && !HARMLESS.matcher(text).matches()
                ? "'" + text
                : text;
    }

    /// {@return the text as it was before [#guard]}
    public static String unguard(String cell) {
        return cell.startsWith("'") && guard(cell.substring(1)).equals(cell)
                ? cell.substring(1)
                : cell;
    }

    /// {@return the titles in lower case, without a line end}
    public static <C> String header(List<C> columns, Function<C, String> title) {
        return row(columns, column -> title.apply(column).toLowerCase(Locale.ROOT));
    }

    /// {@return one field for each column, without a line end}
    public static <C> String row(List<C> columns, Function<C, String> cell) {
        var row = new StringBuilder();
        for (int at = 0; at < columns.size(); at++) {
            row.append(at == 0 ? "" : ",").append(field(cell.apply(columns.get(at))));
        }
        return row.toString();
    }

    /// {@return the text as one field of a line, guarded and quoted as needed}
    public static String field(String text) {
        String cell = guard(text);
        boolean plain = !cell.startsWith("#");
        for (int i = 0; plain && i < QUOTED.length(); i++) {
            plain = cell.indexOf(QUOTED.charAt(i)) < 0;
        }
        return plain ? cell : '"' + cell.replace("\"", "\"\"") + '"';
    }
}
