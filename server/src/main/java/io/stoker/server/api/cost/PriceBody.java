package io.stoker.server.api.cost;

import io.stoker.model.cost.Curve;
import io.stoker.model.cost.Rate;
import io.stoker.server.http.Json;
import io.stoker.spec.document.BeginTimes;
import io.stoker.spec.document.Fields;
import io.stoker.spec.document.Quantities;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads a [io.stoker.api.cost.PriceChange].
public final class PriceBody {

    /// The `value` of a period without a price, in a file.
    public static final String UNSET = "none";

    private static final long MIN_STEP_MILLIS = 60_000;
    private static final long MAX_STEP_MILLIS = 31 * 86_400_000L;
    private static final long MAX_AHEAD_MILLIS = 3_660 * 86_400_000L;

    /// A client's clock may be behind by this much.
    private static final long CLOCK_SKEW_MILLIS = 60_000;

    private PriceBody() {}

    static Rate.Period read(Fields fields, long now) {
        long from =
                fields.text("from")
                        .map(text -> fields.made("from", now, () -> from(text, now)))
                        .orElse(now);
        return period(fields, from);
    }

    /// A file is applied again and again, so its `from` may have passed.
    public static Rate.Period readOfFile(Fields fields, long now) {
        long from =
                fields.text("from")
                        .map(text -> fields.made("from", now, () -> time(text, now)))
                        .orElse(now);
        return fields.text("value").filter(UNSET::equals).isPresent()
                ? new Rate.Period(from, Optional.empty())
                : period(fields, from);
    }

    private static Rate.Period period(Fields fields, long from) {
        List<String> given = Stream.of("value", "hourly", "series").filter(fields::has).toList();
        int offsetSeconds =
                fields.parsed("utcOffset", "a fixed offset such as +01:00", PriceBody::offset)
                        .orElse(0);
        long step = fields.durationMillis("step").orElse(Curve.HOUR_MILLIS);
        if (step < MIN_STEP_MILLIS || step > MAX_STEP_MILLIS) {
            fields.wrong("step", "expected 1m to 31d, found " + fields.text("step").orElse(""));
            step = Curve.HOUR_MILLIS;
        }
        if (given.size() != 1) {
            fields.wrong(
                    "value",
                    "expected exactly one of value, hourly and series, found "
                            + (given.isEmpty() ? "none" : String.join(" and ", given)));
            return new Rate.Period(from, Optional.empty());
        }
        String key = given.getFirst();
        if (fields.has("step") && !key.equals("series")) {
            fields.wrong("step", "goes with series, found " + key);
        }
        if (fields.has("utcOffset") && !key.equals("hourly")) {
            fields.wrong("utcOffset", "goes with hourly, found " + key);
        }
        List<String> texts = fields.texts(key).orElse(List.of());
        double[] values = fields.made(key, new double[] {0}, () -> values(key, texts));
        Curve curve =
                switch (key) {
                    case "hourly" -> new Curve(-1_000L * offsetSeconds, Curve.HOUR_MILLIS, values);
                    case "series" -> new Curve(from, step, values);
                    default -> Curve.constant(values[0]);
                };
        return new Rate.Period(from, Optional.of(curve));
    }

    /// @throws IllegalArgumentException for a text that is no time, or a time out of range
    static long from(String text, long now) {
        long at = time(text, now);
        if (at < now - CLOCK_SKEW_MILLIS) {
            throw new IllegalArgumentException(
                    "from: %s is in the past, and used time keeps its price; leave it out to start now"
                            .formatted(Json.time(Math.max(1, at))));
        }
        return at;
    }

    private static long time(String text, long now) {
        long at =
                BeginTimes.millis(text, now, ZoneOffset.UTC)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "from: expected %s, found %s"
                                                .formatted(BeginTimes.EXPECTED, text)));
        if (at > now + MAX_AHEAD_MILLIS) {
            throw new IllegalArgumentException(
                    "from: expected a time within 10 years, found " + text);
        }
        return at;
    }

    private static double[] values(String key, List<String> texts) {
        int min = key.equals("hourly") ? 24 : 1;
        int max = key.equals("series") ? Rate.MAX_VALUES : min;
        if (texts.size() < min || texts.size() > max) {
            throw new IllegalArgumentException(
                    "%s: expected %s, found %d"
                            .formatted(
                                    key,
                                    max == 1
                                            ? "one number"
                                            : (min == max ? "" : min + " to ") + max + " numbers",
                                    texts.size()));
        }
        return texts.stream()
                .mapToDouble(text ->
                        Quantities.number(text)
                                .map(BigDecimal::doubleValue)
                                .filter(value -> value >= 0 && value <= Rate.MAX_VALUE)
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "%s: expected a number from 0 to 10000, found %s"
                                                        .formatted(key, text))))
                .toArray();
    }

    private static Optional<Integer> offset(String text) {
        try {
            return Optional.of(ZoneOffset.of(text).getTotalSeconds());
        } catch (DateTimeException notAnOffset) {
            return Optional.empty();
        }
    }
}
