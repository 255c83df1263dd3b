package io.stoker.cli.output;

import io.stoker.spec.document.Quantities;
import java.time.Instant;
import java.time.LocalDateTime;

/// Spans and points of time as people write and read them.
public final class Spans {
    private Spans() {}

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

    /// {@return the time of day here, with the date when it is not today's}
    public static String time(Instant at) {
        LocalDateTime local = LocalZone.at(at);
        String clock =
                twoDigits(local.getHour())
                        + ":"
                        + twoDigits(local.getMinute())
                        + ":"
                        + twoDigits(local.getSecond());
        return local.toLocalDate().equals(LocalZone.at(Instant.now()).toLocalDate())
                ? clock
                : local.toLocalDate() + " " + clock;
    }

    /// {@return the duration in a flag or setting}
    ///
    /// @throws IllegalArgumentException that says what was expected
    public static long millis(String text) {
        return Quantities.durationMillis(text, Quantities.MAX_MILLIS)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "expected a time such as 90s, 2h30m, 3d or 1-12:00:00, found "
                                        + text));
    }
}
