package io.stoker.simulator.edge.table;

import java.util.Optional;
import java.util.regex.Pattern;

/// Finds a number such as `1.050` in a table that also has decimal commas, or the reverse. It could
/// be 1.05 or 1050.
public final class DecimalMarks {
    private static final String MARKS = ".,";
    private static final Pattern THOUSANDS = Pattern.compile("[+-]?[1-9]\\d{0,2}[.,]\\d{3}");

    private final boolean[] seen = new boolean[2];
    private final String[] firstAmbiguous = {"", ""};

    public void add(long line, String column, String number) {
        for (int i = 0; i < seen.length; i++) {
            int at = number.indexOf(MARKS.charAt(i));
            seen[i] |= at >= 0;
            // A repeated mark separates thousands, so the other one is the decimal mark.
            seen[1 - i] |= at != number.lastIndexOf(MARKS.charAt(i));
            if (at >= 0
                    && at == number.length() - 4
                    && firstAmbiguous[i].isEmpty()
                    && THOUSANDS.matcher(number).matches()) {
                firstAmbiguous[i] =
                        "%d: %s: expected one decimal mark in the file, found \"%s\" beside numbers with \"%s\"; save it without thousands separators"
                                .formatted(line, column, number, MARKS.charAt(1 - i));
            }
        }
    }

    /// {@return the line and what is wrong there}
    public Optional<String> conflict() {
        return Optional.of(firstAmbiguous[firstAmbiguous[0].isEmpty() ? 1 : 0])
                .filter(text -> seen[0] && seen[1] && !text.isEmpty());
    }
}
