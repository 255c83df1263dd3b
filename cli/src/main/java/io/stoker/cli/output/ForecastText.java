package io.stoker.cli.output;

import io.stoker.api.job.EstimatedStart;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/// An expected start, no more exact than a forecast is.
public final class ForecastText {

    private ForecastText() {}

    /// {@return such as `in about 33 h (11 to 67 h)`}
    public static String of(EstimatedStart start, Instant now) {
        Rounded median = Rounded.until(Objects.requireNonNull(start.p50()), now);
        String text = median.amount() == 0 ? "at any moment" : "in about " + median;
        Rounded low = start.p10() == null ? median : Rounded.until(start.p10(), now);
        if (start.p90() == null) {
            return "%s (%s or more)".formatted(text, low);
        }
        Rounded high = Rounded.until(start.p90(), now);
        return low.equals(high)
                ? text
                : "%s (%s to %s)"
                        .formatted(text, low.unit().equals(high.unit()) ? low.amount() : low, high);
    }

    private record Rounded(long amount, String unit) {

        static Rounded until(String time, Instant now) {
            double seconds =
                    Math.max(0, Duration.between(now, Instant.parse(time)).toMillis()) / 1_000.0;
            if (seconds < 90) {
                return new Rounded(Math.round(seconds), "s");
            }
            if (seconds < 120 * 60) {
                return new Rounded(Math.round(seconds / 60), "min");
            }
            return seconds < 72 * 3_600
                    ? new Rounded(Math.round(seconds / 3_600), "h")
                    : new Rounded(Math.round(seconds / 86_400), "days");
        }

        @Override
        public String toString() {
            return amount + " " + unit;
        }
    }
}
