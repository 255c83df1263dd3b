package io.stoker.server.history;

import io.stoker.control.account.Booking;
import io.stoker.control.account.MeasuredBooking;
import io.stoker.model.cost.Cost;
import io.stoker.model.cost.Curve;
import io.stoker.model.cost.Prices;
import io.stoker.model.measure.MeasuredUse;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/// Bookings, split at full hours and summed by user, queue and GPU type.
final class UsageSums {

    private static final String ADD =
            "on conflict (span, start_at, user_name, queue, gpu_type) do update set "
                    + Usage.COLUMNS.stream()
                            .map(column ->
                                    "%1$s = usage_sums.%1$s + excluded.%1$s".formatted(column))
                            .collect(Collectors.joining(", "));

    private final Map<Key, Usage> hours = new HashMap<>();

    /// Who used which GPUs in the period that begins at `startAt`.
    record Key(long startAt, String user, String queue, String gpuType) {

        Key at(long other) {
            return new Key(other, user, queue, gpuType);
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
        Key key = new Key(0, booking.user(), booking.queue(), booking.holding().gpuType());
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
                            booking.gpuType());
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
        List<List<Object>> rows = new ArrayList<>();
        for (Span span : Span.values()) {
            Map<Key, Usage> sums = new HashMap<>();
            hours.forEach((key, usage) ->
                    sums.merge(key.at(span.floor(key.startAt())), usage, Usage::plus));
            sums.forEach((key, usage) -> {
                List<Object> row =
                        new ArrayList<>(
                                List.of(
                                        span.name(),
                                        key.startAt(),
                                        key.user(),
                                        key.queue(),
                                        key.gpuType()));
                row.addAll(usage.values());
                rows.add(row);
            });
        }
        Sql.insert(connection, "usage_sums", ADD, rows);
    }
}
