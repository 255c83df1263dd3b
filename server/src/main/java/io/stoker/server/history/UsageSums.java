package io.stoker.server.history;

import io.stoker.control.account.Booking;
import io.stoker.control.account.MeasuredBooking;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.Curve;
import io.stoker.model.cost.Prices;
import io.stoker.model.measure.MeasuredUse;
import io.stoker.server.history.label.LabelRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Bookings, split at full hours and summed by user, queue, GPU type and labels.
final class UsageSums {

    private static final String ADD =
            "on conflict (span, start_at, user_name, queue, gpu_type) do update set "
                    + Usage.COLUMNS.stream()
                            .map(column ->
                                    "%1$s = usage_sums.%1$s + excluded.%1$s".formatted(column))
                            .collect(Collectors.joining(", "));

    private final Map<Key, Usage> hours = new HashMap<>();

    /// Who used which GPUs in the period that begins at `startAt`.
    record Key(
            long startAt, String user, String queue, String gpuType, Map<String, String> labels) {

        Key at(long other) {
            return new Key(other, user, queue, gpuType, labels);
        }

        Key withoutLabels() {
            return new Key(startAt, user, queue, gpuType, Map.of());
        }
    }

    void add(Booking booking, Prices prices) {
        add(booking, at -> prices.cost(booking.holding(), at));
    }

    /// @param costUntil the booking's cost from its start until a time
    void add(Booking booking, LongFunction<Cost> costUntil) {
        long from = booking.holding().fromAt();
        long until = Math.max(from, booking.untilAt());
        Cost whole = costUntil.apply(until);
        double wastedShare =
                whole.gpuTime() == 0 ? 0 : (double) booking.wastedGpuTime() / whole.gpuTime();
        Key key =
                new Key(
                        0,
                        booking.user(),
                        booking.queue(),
                        booking.holding().gpuType(),
                        LabelRows.kept(booking.labels()));
        // Each hour gets the difference of two running totals, so that rounding loses nothing.
        Cost before = Cost.ZERO;
        long at = from;
        do {
            long hour = Span.HOUR.floor(at);
            long end = Math.min(until, hour + Curve.HOUR_MILLIS);
            Cost after = end == until ? whole : costUntil.apply(end);
            Cost wasted = after.share(wastedShare).minus(before.share(wastedShare));
            Usage part =
                    new Usage(
                            booking.firstOfJob() && at == from ? 1 : 0,
                            booking.charged() ? after.minus(before) : Cost.ZERO,
                            wasted.gpuTime(),
                            wasted.microDollars(),
                            MeasuredUse.NONE);
            hours.merge(key.at(hour), part, Usage::plus);
            before = after;
            at = end;
        } while (at < until);
    }

    /// Spreads a measurement evenly over its time.
    void add(MeasuredBooking booking) {
        long at = booking.fromAt();
        MeasuredUse before = MeasuredUse.NONE;
        while (!before.equals(booking.use())) {
            var key =
                    new Key(
                            Span.HOUR.floor(at),
                            booking.user(),
                            booking.queue(),
                            booking.gpuType(),
                            LabelRows.kept(booking.labels()));
            at = key.startAt() + Curve.HOUR_MILLIS;
            MeasuredUse after =
                    at >= booking.untilAt()
                            ? booking.use()
                            : booking.use()
                                    .times(
                                            (double) (at - booking.fromAt())
                                                    / (booking.untilAt() - booking.fromAt()));
            hours.merge(key, new Usage(0, Cost.ZERO, 0, 0, after.since(before)), Usage::plus);
            before = after;
        }
    }

    /// Adds bookings that end at the same time. The workers of a gang are split only once.
    void addAll(List<Booking> bookings, Prices prices) {
        Map<Booking, Integer> counts = new HashMap<>();
        bookings.forEach(booking -> counts.merge(booking, 1, Integer::sum));
        counts.forEach((one, count) -> {
            UsageSums once = new UsageSums();
            once.add(one, prices);
            once.hours.forEach((key, usage) -> hours.merge(key, usage.times(count), Usage::plus));
        });
    }

    Map<Key, Usage> hours() {
        return hours;
    }

    void write(Connection connection) throws SQLException {
        Map<List<Object>, Usage> sums = new HashMap<>();
        for (Span span : Span.values()) {
            hours.forEach((key, usage) -> {
                long startAt = span.floor(key.startAt());
                sums.merge(
                        List.of(span.name(), startAt, key.user(), key.queue(), key.gpuType()),
                        usage,
                        Usage::plus);
                key.labels()
                        .forEach((label, value) ->
                                sums.merge(
                                        List.of(
                                                LabelRows.span(span.name(), label),
                                                startAt,
                                                key.user(),
                                                key.queue(),
                                                LabelRows.gpuType(key.gpuType(), value)),
                                        usage,
                                        Usage::plus));
            });
        }
        List<List<Object>> rows = new ArrayList<>();
        sums.forEach((key, usage) ->
                rows.add(Stream.concat(key.stream(), usage.values().stream()).toList()));
        Sql.insert(connection, "usage_sums", ADD, rows);
    }
}
