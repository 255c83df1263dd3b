package io.stoker.cli.output;

import io.stoker.api.table.CellText;
import io.stoker.model.text.Plural;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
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

    /// {@return an RFC 3339 time on this machine's clock}
    public static String time(@Nullable String time) {
        return CellText.instant(time).map(Spans::time).orElse("");
    }

    /// {@return how long ago an RFC 3339 time is}
    public static String age(@Nullable String since) {
        return CellText.instant(since)
                .map(at ->
                        CellText.age(
                                Math.max(0, Instant.now().getEpochSecond() - at.getEpochSecond())))
                .orElse("");
    }
}
