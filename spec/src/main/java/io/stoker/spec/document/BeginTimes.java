package io.stoker.spec.document;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads points in time as people write them: when a job begins, its deadline, where a log starts.
public final class BeginTimes {

    /// What is understood, for messages.
    public static final String EXPECTED =
            "a time such as 2026-12-24T08:00:00Z, a span from now such as +2h, or today, tomorrow or a bare 06:00";

    private static final Pattern SPAN = Pattern.compile("(?:now\\s*\\+|\\+|in\\s)(.+)");

    /// From 2001 on. As a span it would be over 31 years.
    private static final Pattern EPOCH_SECONDS = Pattern.compile("@?([1-9]\\d{9})");

    private static final Pattern DAY_AND_CLOCK =
            Pattern.compile(
                    "(?<day>today|tomorrow|yesterday|\\d{4}-\\d{2}-\\d{2})?(?:t|\\s+at\\s+|\\s*)"
                            + "(?:(?<hour>\\d{1,2})(?=:|\\s*[ap]m)(?::(?<minute>\\d{2})"
                            + "(?::(?<second>\\d{2}(?:\\.\\d{1,9})?))?)?\\s*(?<half>[ap]m)?"
                            + "\\s*(?<zone>z|utc|gmt|[+-]\\d{2}(?::?\\d{2})?)?)?");

    private BeginTimes() {}

    /// {@return the time in epoch milliseconds; empty when the text is none of: a span with or
    /// without `+`, `now`, seconds since 1970, a date, `today` or `tomorrow` with or without a time
    /// of day, or a time of day alone (`18:00`, `18:00:00`, `6pm`) for its next occurrence}
    ///
    /// @param now epoch milliseconds that spans and days count from
    /// @param zone whose clocks are meant where the text names none
    public static OptionalLong millis(String text, long now, ZoneId zone) {
        return read(text, now, zone, 1);
    }

    /// {@return the same as [#millis], and `45:00`, which is no time of day, as minutes from now}
    public static OptionalLong deadlineMillis(String text, long now, ZoneId zone) {
        OptionalLong at = millis(text, now, zone);
        return at.isPresent() ? at : after(text, now, 1);
    }

    /// {@return the same as [#deadlineMillis], but spans and times of day count back from now}
    public static OptionalLong pastMillis(String text, long now, ZoneId zone) {
        OptionalLong at = read(text, now, zone, -1);
        return at.isPresent() ? at : after(text, now, -1);
    }

    /// {@return whether the text means the same in every zone because it counts from now}
    public static boolean isSpan(String text) {
        OptionalLong first = deadlineMillis(text, 0, ZoneOffset.UTC);
        return first.isPresent()
                && deadlineMillis(text, 1, ZoneOffset.UTC).orElse(0) == first.getAsLong() + 1;
    }

    private static OptionalLong read(String text, long now, ZoneId zone, int direction) {
        String word = text.strip().toLowerCase(Locale.ROOT).replaceAll("\\h+", " ");
        Matcher span = SPAN.matcher(word.equals("now") ? "+0" : word);
        if (span.matches()) {
            return after(span.group(1), now, direction);
        }
        Matcher epoch = EPOCH_SECONDS.matcher(word);
        if (epoch.matches()) {
            return OptionalLong.of(1_000 * Long.parseLong(epoch.group(1)));
        }
        Matcher time = DAY_AND_CLOCK.matcher(word);
        if (!time.matches() || time.group("day") == null && time.group("hour") == null) {
            return after(word, now, direction);
        }
        try {
            return OptionalLong.of(onClocks(time, now, zone, direction));
        } catch (DateTimeException noSuchTime) {
            // 48:00:00 can only be a span.
            return time.group("second") == null
                    ? OptionalLong.empty()
                    : after(word, now, direction);
        }
    }

    private static OptionalLong after(String span, long now, int direction) {
        return Quantities.durationMillis(span).stream()
                .map(millis -> now + direction * millis)
                .findFirst();
    }

    private static long onClocks(Matcher time, long now, ZoneId usual, int direction) {
        String named = time.group("zone");
        ZoneId zone = named == null ? usual : ZoneId.of(named.toUpperCase(Locale.ROOT));
        LocalDate today = Instant.ofEpochMilli(now).atZone(zone).toLocalDate();
        LocalDate day =
                switch (time.group("day")) {
                    case null -> today;
                    case "today" -> today;
                    case "tomorrow" -> today.plusDays(1);
                    case "yesterday" -> today.minusDays(1);
                    default -> LocalDate.parse(time.group("day"));
                };
        ZonedDateTime at = day.atTime(clock(time)).atZone(zone);
        boolean passed = at.toInstant().toEpochMilli() <= now;
        if (time.group("day") == null && passed == direction > 0) {
            at = day.plusDays(direction).atTime(clock(time)).atZone(zone);
        }
        return at.toInstant().toEpochMilli();
    }

    private static LocalTime clock(Matcher time) {
        int hour = Integer.parseInt(Objects.requireNonNullElse(time.group("hour"), "0"));
        if (time.group("half") != null) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12;
            hour += time.group("half").equals("pm") ? 12 : 0;
        }
        return LocalTime.parse(
                        "00:%s:%s"
                                .formatted(
                                        Objects.requireNonNullElse(time.group("minute"), "00"),
                                        Objects.requireNonNullElse(time.group("second"), "00")))
                .withHour(hour);
    }
}
