package io.stoker.server.history;

import io.stoker.server.history.label.LabelRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Usage between two times, in groups.
///
/// @param zone in which days and months begin; an hour of UTC counts where it ends
/// @param label the key of [Group#LABEL]
public record UsageQuery(
        List<Group> by,
        long sinceAt,
        long untilAt,
        ZoneId zone,
        Optional<String> user,
        Optional<String> queue,
        String label) {

    public UsageQuery(
            List<Group> by,
            long sinceAt,
            long untilAt,
            ZoneId zone,
            Optional<String> user,
            Optional<String> queue) {
        this(by, sinceAt, untilAt, zone, user, queue, "");
    }

    public static final int MAX_ROWS = 100_000;

    /// What usage is grouped by.
    public enum Group {
        USER,
        QUEUE,
        GPU_TYPE,
        HOUR,
        DAY,
        MONTH,
        LABEL
    }

    /// @param sinceAt the start of the time that was summed; both ends are rounded down, so that
    ///   adjacent periods add up
    /// @param rows by the names of their groups, in the order of [UsageQuery#by]
    public record Report(
            long sinceAt, long untilAt, Map<List<String>, Usage> rows, List<Gap> gaps) {}

    /// @param open usage of running workers, which the database does not have yet
    /// @param hoursFrom when the hourly sums begin that are still kept
    /// @param queues those that the caller may see; all if empty
    Report run(Connection connection, UsageSums open, long hoursFrom, List<String> queues)
            throws SQLException {
        long from = (sinceAt < hoursFrom ? Span.DAY : Span.HOUR).floor(sinceAt);
        long until = Math.max(from, (untilAt < hoursFrom ? Span.DAY : Span.HOUR).floor(untilAt));
        Map<List<String>, Usage> rows = new HashMap<>();
        BiConsumer<UsageSums.Key, Usage> sums =
                (key, usage) -> {
                    rows.merge(
                            by.stream().map(group -> name(group, key, hoursFrom)).toList(),
                            usage,
                            Usage::plus);
                    if (rows.size() > MAX_ROWS) {
                        throw new IllegalArgumentException(
                                "expected at most %d sums, found more; ask for a shorter time or fewer groups"
                                        .formatted(MAX_ROWS));
                    }
                };
        boolean timed =
                by.contains(Group.HOUR) || by.contains(Group.DAY) || by.contains(Group.MONTH);
        if (by.contains(Group.HOUR) || timed && !zone.normalized().equals(ZoneOffset.UTC)) {
            read(connection, Span.DAY, from, Math.min(until, hoursFrom), timed, queues, sums);
            read(connection, Span.HOUR, Math.max(from, hoursFrom), until, timed, queues, sums);
        } else {
            cover(
                    connection,
                    by.contains(Group.DAY) ? Span.DAY : Span.MONTH,
                    from,
                    until,
                    timed,
                    queues,
                    sums);
        }
        open.hours()
                .forEach((key, usage) -> {
                    if (key.startAt() >= from && key.startAt() < until && wanted(key, queues)) {
                        sums.accept(key, usage);
                    }
                });
        if (by.contains(Group.LABEL)) {
            rows.values().removeIf(Usage.ZERO::equals);
        }
        return new Report(from, until, rows, HistoryReader.gaps(connection, from, until));
    }

    /// Reads whole periods of the longest span, and shorter ones at both ends.
    private void cover(
            Connection connection,
            Span span,
            long from,
            long until,
            boolean timed,
            List<String> queues,
            BiConsumer<UsageSums.Key, Usage> sums)
            throws SQLException {
        long start = Math.min(until, span.ceiling(from));
        long end = Math.max(start, span.floor(until));
        read(connection, span, start, end, timed, queues, sums);
        if (span != Span.HOUR) {
            Span shorter = Span.values()[span.ordinal() - 1];
            cover(connection, shorter, from, start, timed, queues, sums);
            cover(connection, shorter, end, until, timed, queues, sums);
        }
    }

    private void read(
            Connection connection,
            Span span,
            long from,
            long until,
            boolean timed,
            List<String> queues,
            BiConsumer<UsageSums.Key, Usage> sums)
            throws SQLException {
        if (from >= until) {
            return;
        }
        read(connection, span.name(), from, until, timed, queues, sums);
        if (by.contains(Group.LABEL)) {
            // What no value of the label claims stays with the jobs that lack it.
            read(
                    connection,
                    LabelRows.span(span.name(), label),
                    from,
                    until,
                    timed,
                    queues,
                    (row, usage) -> {
                        List<String> parts = LabelRows.split(row.gpuType());
                        var key =
                                new UsageSums.Key(
                                        row.startAt(),
                                        row.user(),
                                        row.queue(),
                                        parts.getFirst(),
                                        Map.of(label, parts.getLast()));
                        sums.accept(key, usage);
                        sums.accept(key.withoutLabels(), usage.times(-1));
                    });
        }
    }

    private void read(
            Connection connection,
            String span,
            long from,
            long until,
            boolean timed,
            List<String> queues,
            BiConsumer<UsageSums.Key, Usage> sums)
            throws SQLException {
        List<String> groups = new ArrayList<>(List.of("span"));
        List<String> selected = new ArrayList<>();

        Usage.COLUMNS.forEach(column -> selected.add("sum(" + column + ")"));
        select(timed, "start_at", "0", selected, groups);
        select(by.contains(Group.USER), "user_name", "''", selected, groups);
        select(by.contains(Group.QUEUE), "queue", "''", selected, groups);
        select(
                by.contains(Group.GPU_TYPE) || by.contains(Group.LABEL),
                "gpu_type",
                "''",
                selected,
                groups);
        JobQuery filter = JobQuery.ALL.within(queues).within(queue.stream().toList());
        filter = user.isPresent() ? filter.in(JobColumn.USER_NAME, List.of(user.get())) : filter;
        int key = Usage.COLUMNS.size();

        new Sql("select " + String.join(", ", selected))
                .then(
                        "from usage_sums where span = ? and start_at >= ? and start_at < ? and",
                        span,
                        from,
                        until)
                .then(filter.where())
                .then("group by " + String.join(", ", groups))
                .forEach(
                        connection,
                        row ->
                                Map.entry(
                                        new UsageSums.Key(
                                                row.getLong(key + 1),
                                                row.getString(key + 2),
                                                row.getString(key + 3),
                                                row.getString(key + 4),
                                                Map.of()),
                                        Usage.of(row)),
                        sum -> sums.accept(sum.getKey(), sum.getValue()));
    }

    private static void select(
            boolean grouped,
            String column,
            String otherwise,
            List<String> selected,
            List<String> groups) {
        selected.add(grouped ? column : otherwise);
        if (grouped) {
            groups.add(column);
        }
    }

    private boolean wanted(UsageSums.Key key, List<String> queues) {
        return user.map(key.user()::equals).orElse(true)
                && HistoryReader.within(queues, key.queue())
                && HistoryReader.within(queue.stream().toList(), key.queue());
    }

    private String name(Group group, UsageSums.Key key, long hoursFrom) {
        ZonedDateTime start =
                Instant.ofEpochMilli(key.startAt())
                        .atZone(key.startAt() < hoursFrom ? ZoneOffset.UTC : zone);
        ZonedDateTime end = start.plusMinutes(59);
        return switch (group) {
            case USER -> key.user();
            case QUEUE -> key.queue();
            case GPU_TYPE -> key.gpuType();
            case LABEL -> key.labels().getOrDefault(label, "");
            case HOUR -> DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(start);
            case DAY -> end.toLocalDate().toString();
            case MONTH -> YearMonth.from(end).toString();
        };
    }
}
