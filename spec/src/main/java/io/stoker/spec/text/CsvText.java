package io.stoker.spec.text;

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
