package io.stoker.simulator.edge.trace;

import io.stoker.simulator.edge.table.SeriesColumns;
import io.stoker.simulator.report.Distribution;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Requests to a model that is served: how many come when, and how long they are. This is the
/// summary that `stoker trace inspect` prints.
///
/// Two formats: rates, such as `t_seconds,requests_per_second`, and single requests,
/// `TIMESTAMP,ContextTokens,GeneratedTokens`, which are counted by the minute.
///
/// Sources: `alibaba/ServeGen`; the Azure LLM inference trace of 2023.
///
/// @param source the file, as people should see it
/// @param requests how many; for rates, their sum over time
/// @param slotSeconds time between two rates
/// @param rates requests a second, slot by slot
/// @param promptTokens tokens a request brings, where the trace says so
/// @param answerTokens tokens it gets back
/// @param originAt what the beginning was, epoch milliseconds; 0 when the trace does not say
/// @param broken rows left out
public record RequestTrace(
        String source,
        double requests,
        double slotSeconds,
        List<Double> rates,
        Optional<Distribution> promptTokens,
        Optional<Distribution> answerTokens,
        long originAt,
        List<BrokenRow> broken) {

    public static final int MAX_RATE_ROWS = 2_000_000;
    public static final double MAX_RATE = 1e9;

    /// In a spreadsheet.
    private static final int DAY_OF_1970 = 25_569;

    private static final long MINUTE = 60_000;
    private static final long MOST_SPAN = 3_653L * 24 * 60 * MINUTE;

    public RequestTrace {
        rates = List.copyOf(rates);
        broken = List.copyOf(broken);
    }

    /// One row of a rate series.
    ///
    /// @param perSecond NaN where nothing was measured
    public record Rate(long atMillis, double perSecond) {}

    /// @param time seconds, or a spreadsheet's days
    private record RateRow(double time, double perSecond) {}

    /// One request: its time in epoch milliseconds, and its tokens.
    public record Request(long at, long prompt, long answer) {}

    /// Reads a file.
    ///
    /// @throws TraceException when there is nothing to read, or it holds jobs
    public static RequestTrace read(TraceSource source) {
        return switch (source.format()) {
            case RATES -> rates(source.file());
            case REQUESTS -> requests(source.file());
            default -> throw new TraceException(source.file() + " holds no requests");
        };
    }

    /// {@return the rows of a rate series, whose columns are found by [SeriesColumns]}
    public static TraceRead<Rate> rateRows(Path file) {
        List<String> head = TraceInput.head(file);
        SeriesColumns columns =
                SeriesColumns.of(head)
                        .orElseThrow(() ->
                                new TraceException(
                                        "%s has no usable row: expected a time such as 2026-01-31T09:30:00 or seconds, and requests a second, found %.200s"
                                                .formatted(file, head.stream().limit(3).toList())));
        List<RateRow> rows = new ArrayList<>();
        CsvRows table = new CsvRows(file, head, columns.header());
        table.scan(row -> {
            rows.add(new RateRow(time(row, columns.time()), rate(row, columns.value())));
            if (rows.size() > MAX_RATE_ROWS) {
                throw new TraceException(
                        "%s: expected at most %d rows; cut it".formatted(file, MAX_RATE_ROWS));
            }
        });
        boolean days;
        try {
            days = columns.countsDays(rows.stream().mapToDouble(RateRow::time).toArray());
        } catch (IllegalArgumentException unclear) {
            throw new TraceException(file + ": " + unclear.getMessage(), unclear);
        }
        if (days) {
            table.note("times are read as a spreadsheet's day numbers");
        }
        Map<Double, Double> sums = new LinkedHashMap<>();
        rows.forEach(row ->
                sums.merge(
                        row.time(),
                        row.perSecond(),
                        (a, b) -> a.isNaN() ? b : b.isNaN() ? a : Double.valueOf(a + b)));
        if (sums.size() < rows.size()) {
            table.note(
                    "%d rows repeat the time of an earlier row; the rates of one time are added up"
                            .formatted(rows.size() - sums.size()));
        }
        return table.namingUnused()
                .result(
                        sums.entrySet().stream()
                                .map(one -> new RateRow(one.getKey(), one.getValue()))
                                .toList())
                .map(row ->
                        new Rate(
                                days
                                        ? Math.round((row.time() - DAY_OF_1970) * 86_400) * 1_000
                                        : Math.round(row.time() * 1_000),
                                row.perSecond()));
    }

    /// A number from 1e11 on counts milliseconds since 1970.
    private static double time(CsvRows.Row row, String column) {
        return row.exact(column)
                .map(BigDecimal::doubleValue)
                .filter(number -> number >= 0 && number < 1e14)
                .map(number -> number >= 1e11 ? number / 1_000 : number)
                .orElseGet(() -> row.time(column) / 1_000.0);
    }

    private static double rate(CsvRows.Row row, String column) {
        String text = row.text(column);
        if (text.matches("(?i)|nan|na|null")) {
            return Double.NaN;
        }
        return row.exact(column)
                .map(BigDecimal::doubleValue)
                .filter(rate -> rate >= 0 && rate <= MAX_RATE)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "value: expected requests a second from 0 to 1e9, found \"%s\""
                                        .formatted(text)));
    }

    private static RequestTrace rates(Path file) {
        TraceRead<Rate> read = rateRows(file).requireRows();
        List<Rate> all =
                read.rows().stream().sorted(Comparator.comparingLong(Rate::atMillis)).toList();
        double slot =
                all.size() < 2 ? 1 : (all.get(1).atMillis() - all.getFirst().atMillis()) / 1_000.0;
        List<Rate> rows =
                all.stream()
                        .map(one ->
                                Double.isNaN(one.perSecond()) ? new Rate(one.atMillis(), 0) : one)
                        .toList();
        return new RequestTrace(
                read.source(),
                slot * rows.stream().mapToDouble(Rate::perSecond).sum(),
                slot,
                rows.stream().map(Rate::perSecond).toList(),
                Optional.empty(),
                Optional.empty(),
                0,
                read.broken());
    }

    /// {@return the rows of a file of single requests}
    public static TraceRead<Request> rows(Path file) {
        return CsvRows.read(
                file,
                List.of("TIMESTAMP", "ContextTokens", "GeneratedTokens"),
                RequestTrace::request);
    }

    private static RequestTrace requests(Path file) {
        TraceRead<Request> read = rows(file).requireRows();
        long first = read.rows().stream().mapToLong(Request::at).min().orElse(0);
        long last = read.rows().stream().mapToLong(Request::at).max().orElse(0);
        if (last - first > MOST_SPAN) {
            throw new TraceException(
                    "%s: expected requests of at most ten years, found %d days between the first and the last"
                            .formatted(read.source(), (last - first) / (24 * 60 * MINUTE)));
        }
        int[] counts = new int[(int) ((last - first) / MINUTE) + 1];
        read.rows().forEach(each -> counts[(int) ((each.at() - first) / MINUTE)]++);
        List<Double> rates = new ArrayList<>();
        for (int count : counts) {
            rates.add(1_000.0 * count / MINUTE);
        }
        return new RequestTrace(
                read.source(),
                read.rows().size(),
                MINUTE / 1_000.0,
                rates,
                Optional.of(
                        Distribution.of(
                                read.rows().stream().mapToDouble(Request::prompt).toArray())),
                Optional.of(
                        Distribution.of(
                                read.rows().stream().mapToDouble(Request::answer).toArray())),
                first,
                read.broken());
    }

    private static Request request(CsvRows.Row row) {
        return new Request(
                row.time("TIMESTAMP"),
                row.number("ContextTokens", 0, 1_000_000_000),
                row.number("GeneratedTokens", 0, 1_000_000_000));
    }
}
