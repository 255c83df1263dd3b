package io.stoker.simulator.edge.table;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Numbers and times in the cells of a table. A text that is neither is refused, so no unit is
/// dropped.
public final class Cells {
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,30}([.,]\\d{0,30})?|\\.\\d{1,30})([eE][+-]?\\d{1,3})?");
    private static final Pattern THOUSANDS = Pattern.compile("[1-9]\\d{0,2},\\d{3}");

    /// A separator of thousands, which is never also the decimal mark.
    private static final Pattern GROUPED =
            Pattern.compile(
                    "[1-9]\\d{0,2}([.,' \\u00a0\\u202f])\\d{3}(?:\\1\\d{3}){0,5}(?:(?!\\1)[.,]\\d{1,30})?");

    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4})[-/](\\d\\d)[-/](\\d\\d)[T ](\\d?\\d)(:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(Z|UTC|[+-]\\d\\d(?::?\\d\\d)?)?");

    private static final Pattern SPAN =
            Pattern.compile(
                    "(?:(\\d{1,6})(?:-| days?,? ))?(?:(\\d{1,5}):)?(\\d{1,3}):(\\d{2})(?:\\.\\d+)?");

    private static final Pattern ABSENT =
            Pattern.compile("(?i)|-|unknown|none|null|\\(null\\)|nan|nat|n/?a|\\\\N");

    private static final int MAX_LONG_DIGITS = 18;

    private Cells() {}

    /// {@return whether a cell says that it has no value}
    public static boolean isAbsent(String text) {
        return !isDigits(text) && ABSENT.matcher(text).matches();
    }

    /// {@return the number in a cell}
    ///
    /// @param decimalComma whether `1,500` is certain to mean 1.5; else it could mean 1500, and is
    ///   refused
    public static Optional<BigDecimal> number(String text, boolean decimalComma) {
        if (isDigits(text)) {
            return Optional.of(BigDecimal.valueOf(Long.parseLong(text)));
        }
        if (NUMBER.matcher(text).matches()) {
            return !decimalComma && mayBeThousands(text)
                    ? Optional.empty()
                    : Optional.of(new BigDecimal(text.replace(',', '.')));
        }
        Matcher grouped = GROUPED.matcher(text);
        return grouped.matches()
                ? Optional.of(new BigDecimal(text.replace(grouped.group(1), "").replace(',', '.')))
                : Optional.empty();
    }

    /// Most cells of a trace are such, and a pattern costs them more than all other reading.
    private static boolean isDigits(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= MAX_LONG_DIGITS;
    }

    static boolean mayBeThousands(String text) {
        return THOUSANDS.matcher(text).matches();
    }

    /// {@return epoch milliseconds of an ISO 8601 time, with `T` or a space and in UTC unless it
    /// has a zone, or of seconds since 1970}
    public static long time(String column, String text) {
        if (isDigits(text) && (text.length() == 9 || text.length() == 10)) {
            return Long.parseLong(text) * 1_000;
        }
        Matcher time = TIME.matcher(text);
        try {
            if (time.matches()) {
                String zone =
                        time.group(6) == null || time.group(6).equals("UTC") ? "Z" : time.group(6);
                String hour = (time.group(4).length() == 1 ? "0" : "") + time.group(4);
                return LocalDateTime.parse(
                                time.group(1)
                                        + "-"
                                        + time.group(2)
                                        + "-"
                                        + time.group(3)
                                        + "T"
                                        + hour
                                        + time.group(5))
                        .toInstant(ZoneOffset.of(zone))
                        .toEpochMilli();
            }
        } catch (DateTimeException noSuchDay) {
            throw notATime(column, text);
        }
        throw notATime(column, text);
    }

    static IllegalArgumentException notATime(String column, String text) {
        return new IllegalArgumentException(
                "%s: expected a time such as 2026-01-31T09:30:00, found \"%s\""
                        .formatted(column, text));
    }

    /// {@return a span of Slurm's: `D-HH:MM:SS`, `HH:MM:SS` or `MM:SS`}
    public static long spanMillis(String column, String text) {
        Matcher span = SPAN.matcher(text);
        if (!span.matches()) {
            throw new IllegalArgumentException(
                    "%s: expected a time such as 1-12:00:00 or 00:05:00, found \"%s\""
                            .formatted(column, text));
        }
        long hours = 24 * part(span, 1) + part(span, 2);
        return 1_000 * (3_600 * hours + 60 * part(span, 3) + part(span, 4));
    }

    private static long part(Matcher span, int group) {
        return Optional.ofNullable(span.group(group)).map(Long::parseLong).orElse(0L);
    }
}
