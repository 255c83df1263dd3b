package io.stoker.cli.output;

import io.stoker.model.text.Plural;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Values of the API as people read them. What is null is the empty text.
public final class Cells {
    private Cells() {}

    public static String text(@Nullable Object value) {
        return value == null ? "" : value.toString();
    }

    /// {@return the list, empty when a reply left it out}
    public static <T> List<T> items(@Nullable List<T> list) {
        return list == null ? List.of() : list;
    }

    /// {@return thousandths of a GPU or core in whole ones, with one decimal where needed}
    public static String milli(long milli) {
        return milli % 1_000 == 0
                ? Long.toString(milli / 1_000)
                : String.format(Locale.ROOT, "%.1f", milli / 1_000.0);
    }

    /// {@return a number of GPUs with its unit, such as `1 GPU` or `0.25 GPUs`}
    public static String gpus(double gpus) {
        return Plural.of(amount(gpus), "GPU");
    }

    /// {@return the number with up to three decimals, without trailing zeros}
    public static String amount(double number) {
        return BigDecimal.valueOf(Math.round(number * 1_000), 3)
                .stripTrailingZeros()
                .toPlainString();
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

    /// {@return an RFC 3339 time on this machine's clock}
    public static String time(@Nullable String time) {
        return instant(time).map(Spans::time).orElse("");
    }

    /// {@return how long ago an RFC 3339 time is}
    public static String age(@Nullable String since) {
        return instant(since)
                .map(at ->
                        Spans.age(
                                Math.max(0, Instant.now().getEpochSecond() - at.getEpochSecond())))
                .orElse("");
    }

    private static Optional<Instant> instant(@Nullable String time) {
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
