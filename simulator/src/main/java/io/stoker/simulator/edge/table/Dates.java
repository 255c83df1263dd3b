package io.stoker.simulator.edge.table;

import java.time.Month;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Rewrites the dates of spreadsheets, PBS and LSF with the year first and a clock of 24 hours.
public final class Dates {
    /// The two orders of a date such as `02/03/2026`, as a pattern.
    static final String ORDERS = "dmy|mdy";

    private static final Pattern NUMERIC =
            Pattern.compile("(\\d\\d?)([-/.])(\\d\\d?)\\2(\\d{4}|\\d\\d),? +(.+)");
    private static final Pattern DIGITS =
            Pattern.compile("(20\\d\\d)([01]\\d)([0-3]\\d)T?(\\d\\d)(\\d\\d)(\\d\\d)?Z?");
    private static final Pattern HALF_DAY =
            Pattern.compile("(?i)(0?\\d|1[0-2])(:[\\d:.]+)\\h?([AP])M(.*)");
    private static final String WEEKDAY = "(?:[A-Za-z]{3,9},? )?";
    private static final String MONTH = "(?<month>[A-Za-z]{3,9})\\.?";
    private static final String MONTH_DAY = WEEKDAY + MONTH + " +(?<day>\\d\\d?),? ";
    private static final String YEAR_CLOCK = "(?<year>\\d{4}),? +(?<clock>.+)";

    // LSF marks some times with a letter.
    private static final List<Pattern> NAMED =
            List.of(
                    Pattern.compile(
                            MONTH_DAY + "(?<clock>[\\d:]+(?: UTC)?) (?<year>\\d{4})(?: [ELX])?"),
                    Pattern.compile(MONTH_DAY + YEAR_CLOCK),
                    Pattern.compile(WEEKDAY + "(?<day>\\d\\d?)[- ]" + MONTH + "[- ]" + YEAR_CLOCK));
    private static final Pattern NO_YEAR = Pattern.compile(MONTH_DAY + "\\d\\d:[\\d:]+(?: [ELX])?");

    private Dates() {}

    /// {@return the time as [Cells#time] reads it; the same text if it has no known form}
    ///
    /// @param order `dmy` or `mdy`; anything else if it is unknown
    public static String yearFirst(String text, String order) {
        if (text.indexOf('-') == 4) {
            return text;
        }
        Matcher date = NUMERIC.matcher(text);
        if (date.matches() && order.matches(ORDERS)) {
            boolean dayFirst = order.equals("dmy");
            return join(
                    date.group(4),
                    number(date, dayFirst ? 3 : 1),
                    number(date, dayFirst ? 1 : 3),
                    date.group(5));
        }
        date = DIGITS.matcher(text);
        if (date.matches()) {
            return date.replaceFirst("$1-$2-$3 $4:$5" + (date.group(6) == null ? "" : ":$6"));
        }
        return NAMED.stream()
                .map(form -> form.matcher(text))
                .filter(Matcher::matches)
                .flatMap(Dates::named)
                .findFirst()
                .orElse(text);
    }

    private static Stream<String> named(Matcher date) {
        String name = date.group("month").toUpperCase(Locale.ROOT);
        return Stream.of(Month.values())
                .filter(month -> month.name().startsWith(name))
                .map(month ->
                        join(
                                date.group("year"),
                                month.getValue(),
                                Integer.parseInt(date.group("day")),
                                date.group("clock")));
    }

    private static String join(String year, int month, int day, String clock) {
        String date =
                String.format(
                        Locale.ROOT,
                        "%s-%02d-%02d ",
                        year.length() == 2 ? "20" + year : year,
                        month,
                        day);
        Matcher half = HALF_DAY.matcher(clock);
        if (!half.matches()) {
            return date + clock;
        }
        int hour = number(half, 1) % 12 + (half.group(3).equalsIgnoreCase("P") ? 12 : 0);
        return date + hour + half.group(2) + half.group(4);
    }

    /// {@return the order that this date shows, by a day above 12 or by its dots}
    static Optional<String> order(String text) {
        Matcher date = NUMERIC.matcher(text);
        // A year of two digits could also be the first number.
        if (!date.matches() || date.group(4).length() == 2) {
            return Optional.empty();
        }
        return number(date, 3) > 12
                ? Optional.of("mdy")
                : Optional.of("dmy").filter(_ -> number(date, 1) > 12 || date.group(2).equals("."));
    }

    public static boolean needsOrder(String text) {
        return NUMERIC.matcher(text).matches();
    }

    public static boolean lacksYear(String text) {
        return NO_YEAR.matcher(text).matches();
    }

    /// {@return whether it is a date without punctuation, such as `20260302080000`}
    public static boolean isInDigits(String text) {
        return DIGITS.matcher(text).matches();
    }

    private static int number(Matcher matcher, int group) {
        return Integer.parseInt(matcher.group(group));
    }
}
