package io.stoker.simulator.edge.trace;

import io.stoker.simulator.report.Distribution;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Requests to a model that is served: how many come when, and how long they are. This is the
/// summary that `stoker trace inspect` prints.
///
/// Two formats: rates, `t_seconds,requests_per_second`, and single requests,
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

    private static final long MINUTE = 60_000;
    private static final long MOST_SPAN = 3_653L * 24 * 60 * MINUTE;

    public RequestTrace {
        rates = List.copyOf(rates);
        broken = List.copyOf(broken);
    }

    private record Rate(double second, double perSecond) {}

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

    private static RequestTrace rates(Path file) {
        TraceRead<Rate> read =
                CsvRows.read(
                                file,
                                List.of("t_seconds", "requests_per_second"),
                                row ->
                                        new Rate(
                                                row.decimal("t_seconds"),
                                                row.decimal("requests_per_second")))
                        .requireRows();
        List<Rate> rows =
                read.rows().stream().sorted(Comparator.comparingDouble(Rate::second)).toList();
        double slot = rows.size() < 2 ? 1 : rows.get(1).second() - rows.getFirst().second();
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
