package io.stoker.server.slurm;

import io.stoker.server.port.ScriptCommands.Question;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// How a caller wants points in time written.
///
/// @param format the value of `SLURM_TIME_FORMAT`
record TimeStyle(ZoneId zone, String format) {
    private static final int MAX_FORMAT_CHARS = 64;
    private static final Pattern CONVERSION = Pattern.compile("%([aAbBdDeFhHIjklmMpRsSTyYzZ%])");

    static TimeStyle of(Question question) {
        String format = question.environment().getOrDefault("SLURM_TIME_FORMAT", "");
        if (format.length() > MAX_FORMAT_CHARS) {
            throw new IllegalArgumentException(
                    "SLURM_TIME_FORMAT: expected at most %d characters, found %d"
                            .formatted(MAX_FORMAT_CHARS, format.length()));
        }
        try {
            return new TimeStyle(ZoneId.of(question.source().zone()), format);
        } catch (DateTimeException unknown) {
            return new TimeStyle(ZoneId.systemDefault(), format);
        }
    }

    /// {@return `Unknown` for 0}
    String text(long at) {
        if (at == 0) {
            return "Unknown";
        }
        ZonedDateTime time = Instant.ofEpochSecond(at / 1_000).atZone(zone);
        if (!format.contains("%")) {
            return time.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
        }
        // Java's conversions have the letters of strftime.
        return CONVERSION
                .matcher(format)
                .replaceAll(found ->
                        switch (found.group(1)) {
                            case "%" -> "%";
                            case "p" -> String.format(Locale.US, "%Tp", time);
                            default -> String.format(Locale.US, "%t" + found.group(1), time);
                        });
    }

    /// {@return the lines that `squeue` and `sinfo` print above their header}
    String preamble(Map<String, String> options, long now) {
        if (options.containsKey("noheader")) {
            return "";
        }
        return (options.containsKey("long")
                        ? new TimeStyle(zone, "%a %b %d %T %Y\n").text(now)
                        : "")
                + (options.containsKey("clusters") ? "CLUSTER: stoker\n" : "");
    }
}
