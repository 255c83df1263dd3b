package io.stoker.simulator.plan;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Numbers as pages and messages write them.
public final class Plain {
    private Plain() {}

    /// {@return a number as people read it: three significant digits, with `k` and `M`}
    public static String number(double value) {
        double size = Math.abs(value);
        if (size >= 1e6) {
            return trimmed(value / 1e6) + "M";
        }
        if (size >= 1e4) {
            return trimmed(value / 1e3) + "k";
        }
        return trimmed(value);
    }

    private static String trimmed(double value) {
        double size = Math.abs(value);
        int decimals = size >= 100 || value == Math.rint(value) ? 0 : size >= 10 ? 1 : 2;
        String text = String.format(Locale.ROOT, "%." + decimals + "f", value);
        return decimals > 0 ? text.replaceFirst("\\.?0+$", "") : text;
    }

    /// {@return a span of time as people say it, such as `90 s`, `2.5 h` or `12 d`}
    public static String span(double seconds) {
        double size = Math.abs(seconds);
        if (size >= 2 * 86_400 || size == 86_400) {
            return trimmed(seconds / 86_400) + " d";
        }
        if (size >= 2 * 3_600 || size == 3_600) {
            return trimmed(seconds / 3_600) + " h";
        }
        if (size >= 120 || size == 60) {
            return trimmed(seconds / 60) + " min";
        }
        return size > 0 && size < 1 ? trimmed(seconds * 1_000) + " ms" : trimmed(seconds) + " s";
    }

    /// {@return a value in the unit that the name of its measure has}
    public static String measure(String name, double value) {
        if (name.contains("Ratio")) {
            return BigDecimal.valueOf(Math.round(value * 1e4), 2)
                            .stripTrailingZeros()
                            .toPlainString()
                    + " %";
        }
        return name.contains("Seconds") ? span(value) : number(value);
    }

    /// {@return settings such as `order=fifo, backfill=easy`}
    public static String settings(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining(", "));
    }
}
