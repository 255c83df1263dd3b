package io.stoker.spec.sbatch;

import io.stoker.spec.document.BeginTimes;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Times as Slurm's users write them.
public final class SlurmTimes {
    static final String SPAN = "minutes, or a time such as 30:00, 2:00:00 or 1-12:00:00";

    /// What is understood as a point of time, for messages.
    public static final String POINT =
            "a time such as 16:00, now+1hour, tomorrow or 2026-12-24T08:00";

    private static final Pattern CLOCK =
            Pattern.compile("(?:(\\d{1,5})-)?(\\d{1,6})(?::(\\d{1,2}))?(?::(\\d{1,2}))?");
    private static final Pattern FROM_NOW = Pattern.compile("now(?:([+-])(\\d{1,9})\\s*([a-z]*))?");
    private static final Pattern AMERICAN =
            Pattern.compile(
                    "(\\d{2}|\\d(?=[/.]))[/.]?(\\d{2}|(?<=[/.])\\d)(?:[/.]?(\\d{2}))?(?:-(\\d{1,2}:\\d{2}(?::\\d{2})?))?");
    private static final Pattern TIME_OF_DAY =
            Pattern.compile("\\d{1,2}(:\\d{2}){1,2}\\s*([ap]m)?|\\d{1,2}\\s*[ap]m");
    private static final Map<String, String> NAMED =
            Map.of("midnight", "00:00", "noon", "12:00", "fika", "15:00", "teatime", "16:00");

    private SlurmTimes() {}

    /// {@return seconds of `minutes`, `minutes:seconds`, `hours:minutes:seconds`, `days-hours`,
    /// `days-hours:minutes` or `days-hours:minutes:seconds`; 0 for no limit; empty for anything
    /// else}
    public static OptionalLong seconds(String text) {
        if (text.matches("(?i)unlimited|infinite|-1")) {
            return OptionalLong.of(0);
        }
        Matcher clock = CLOCK.matcher(text);
        if (!clock.matches()) {
            return OptionalLong.empty();
        }
        boolean days = clock.group(1) != null;
        boolean three = clock.group(4) != null;
        long first = number(clock.group(2));
        long second = number(clock.group(3));
        long seconds =
                days || three
                        ? first * 3_600 + second * 60 + number(clock.group(4))
                        : first * 60 + second;
        return OptionalLong.of(number(clock.group(1)) * 86_400 + seconds);
    }

    /// {@return the same for a job's time limit, which Slurm rounds up to minutes}
    public static OptionalLong limitSeconds(String text) {
        return seconds(text).stream().map(seconds -> 60 * Math.ceilDiv(seconds, 60)).findAny();
    }

    private static long number(@org.jspecify.annotations.Nullable String digits) {
        return digits == null ? 0 : Long.parseLong(digits);
    }

    /// {@return a span as job files have it: `3d`, `1h30m`, `90s`}
    static String span(long seconds) {
        if (seconds < 120 && seconds != 60) {
            return seconds + "s";
        }
        StringBuilder text = new StringBuilder();
        long[] sizes = {86_400, 3_600, 60, 1};
        long left = seconds;
        for (int i = 0; i < sizes.length; i++) {
            if (left >= sizes[i]) {
                text.append(left / sizes[i]).append("dhms".charAt(i));
                left %= sizes[i];
            }
        }
        return text.toString();
    }

    /// {@return epoch milliseconds of a point of time; empty when it is none that Slurm knows}
    ///
    /// @param now epoch milliseconds
    /// @param zone whose clocks are meant
    public static OptionalLong at(String text, long now, ZoneId zone) {
        return point(text, now, zone, false);
    }

    /// {@return the same for `sacct`: a time of day is today's, a date without a year the last one}
    public static OptionalLong past(String text, long now, ZoneId zone) {
        return point(text, now, zone, true);
    }

    private static OptionalLong point(String text, long now, ZoneId zone, boolean past) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        Matcher fromNow = FROM_NOW.matcher(word);
        if (fromNow.matches()) {
            long unit = unitSeconds(fromNow.group(3));
            long sign = word.startsWith("now-") ? -1 : 1;
            return unit == 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(now + sign * number(fromNow.group(2)) * unit * 1_000);
        }
        Matcher american = AMERICAN.matcher(word);
        if (american.matches()) {
            return date(american, now, zone, past);
        }
        // Other digits would be read as a span.
        if (word.matches("\\d+")) {
            return OptionalLong.empty();
        }
        String clock =
                NAMED.getOrDefault(word, word).replaceFirst("^(\\d{4}-\\d\\d-\\d\\d)-", "$1 ");
        boolean today = past && TIME_OF_DAY.matcher(clock).matches();
        return BeginTimes.millis(today ? "today " + clock : clock, now, zone);
    }

    private static OptionalLong date(Matcher date, long now, ZoneId zone, boolean past) {
        LocalDate today = Instant.ofEpochMilli(now).atZone(zone).toLocalDate();
        long month = number(date.group(1));
        long day = number(date.group(2));
        long ahead = (month - today.getMonthValue()) * 100 + day - today.getDayOfMonth();
        int years = past ? (ahead > 0 ? -1 : 0) : (ahead < 0 ? 1 : 0);
        long year = date.group(3) == null ? today.getYear() + years : 2_000 + number(date.group(3));
        String clock = date.group(4) == null ? "00:00" : date.group(4);
        return BeginTimes.millis(
                String.format(Locale.ROOT, "%d-%02d-%02d %s", year, month, day, clock), now, zone);
    }

    private static long unitSeconds(@org.jspecify.annotations.Nullable String unit) {
        String word = unit == null ? "" : unit.replaceFirst("s$", "");
        return switch (word) {
            case "", "second" -> 1;
            case "minute" -> 60;
            case "hour" -> 3_600;
            case "day" -> 86_400;
            case "week" -> 604_800;
            default -> 0;
        };
    }
}
