package io.stoker.api.table;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Optional;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/// Spans, times and money as people read them.
public final class CellText {
    private CellText() {}

    /// {@return seconds as Slurm shows them: `0:42`, `1:05:09`, `3-02:00:00`}
    public static String clock(long seconds) {
        if (seconds < 0) {
            return "-";
        }
        long days = seconds / 86_400;
        long hours = seconds / 3_600 % 24;
        long minutes = seconds / 60 % 60;
        String end = ":" + twoDigits(seconds % 60);
        if (days > 0) {
            return days + "-" + twoDigits(hours) + ":" + twoDigits(minutes) + end;
        }
        return hours > 0 ? hours + ":" + twoDigits(minutes) + end : minutes + end;
    }

    /// `String.format` is slow for a long list, and loads the data of a locale.
    private static String twoDigits(long number) {
        return (number < 10 ? "0" : "") + number;
    }

    /// {@return an age in at most two units: `42s`, `5m3s`, `2h10m`, `3d4h`}
    public static String age(long seconds) {
        if (seconds < 0) {
            return "-";
        }
        if (seconds < 60) {
            return seconds + "s";
        }
        if (seconds < 3_600) {
            return joined(seconds / 60, "m", seconds % 60, "s");
        }
        return seconds < 86_400
                ? joined(seconds / 3_600, "h", seconds / 60 % 60, "m")
                : joined(seconds / 86_400, "d", seconds / 3_600 % 24, "h");
    }

    private static String joined(long large, String largeUnit, long small, String smallUnit) {
        return small == 0 ? large + largeUnit : large + largeUnit + small + smallUnit;
    }

    /// {@return the time of day, with the date when it is not today's}
    public static String time(Instant at, Instant now, TimeZone zone) {
        LocalDateTime local = local(at, zone);
        String clock =
                twoDigits(local.getHour())
                        + ":"
                        + twoDigits(local.getMinute())
                        + ":"
                        + twoDigits(local.getSecond());
        return local.toLocalDate().equals(local(now, zone).toLocalDate())
                ? clock
                : local.toLocalDate() + " " + clock;
    }

    /// {@return what a clock in this zone shows at an instant}
    public static LocalDateTime local(Instant instant, TimeZone zone) {
        int millis = zone.getOffset(instant.getEpochSecond() * 1_000);
        return LocalDateTime.ofInstant(instant, ZoneOffset.ofTotalSeconds(millis / 1_000));
    }

    /// {@return dollars and cents, with more digits below a cent; `unknown` for null}
    public static String dollars(@Nullable Double dollars) {
        if (dollars == null) {
            return "unknown";
        }
        // A formatter costs more than the rest of a list's row.
        return dollars >= 0 && dollars < 999
                ? "$"
                        + BigDecimal.valueOf(dollars)
                                .setScale(
                                        dollars > 0 && dollars < 0.01 ? 4 : 2, RoundingMode.HALF_UP)
                                .toPlainString()
                : String.format(Locale.ROOT, "$%,.2f", dollars);
    }

    /// {@return an RFC 3339 time; empty for another text}
    public static Optional<Instant> instant(@Nullable String time) {
        try {
            return Optional.ofNullable(time)
                    .map(text -> isUtc(text) ? utcSecond(text) : Instant.parse(text));
        } catch (DateTimeException | NumberFormatException notATime) {
            return Optional.empty();
        }
    }

    /// {@return whether it is written as the API does: `2026-01-31T09:30:00.123Z`}
    private static boolean isUtc(String time) {
        return time.length() >= 20 && time.charAt(10) == 'T' && time.endsWith("Z");
    }

    /// `Instant.parse` would take an eighth of a long list's time.
    private static Instant utcSecond(String time) {
        return LocalDateTime.of(
                        Integer.parseInt(time, 0, 4, 10),
                        Integer.parseInt(time, 5, 7, 10),
                        Integer.parseInt(time, 8, 10, 10),
                        Integer.parseInt(time, 11, 13, 10),
                        Integer.parseInt(time, 14, 16, 10),
                        Integer.parseInt(time, 17, 19, 10))
                .toInstant(ZoneOffset.UTC);
    }
}
