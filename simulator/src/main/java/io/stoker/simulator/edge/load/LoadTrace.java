package io.stoker.simulator.edge.load;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stoker.simulator.edge.trace.LineRows;
import io.stoker.simulator.edge.trace.RequestTrace;
import io.stoker.simulator.edge.trace.TraceException;
import io.stoker.simulator.edge.trace.TraceFormat;
import io.stoker.simulator.edge.trace.TraceRead;
import io.stoker.simulator.serve.RateSeries;
import io.stoker.simulator.serve.ServiceLoad;
import io.stoker.simulator.serve.ServiceLoad.Request;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Reads the load of a service; the first line tells the format.
///
/// - JSON lines with `timestamp` (ms), `input_length`, `output_length` and `hash_ids`: Mooncake.
/// - `TIMESTAMP,ContextTokens,GeneratedTokens`: Azure's LLM inference traces.
/// - Two columns, a time and requests a second: ServeGen, NAB, or an export from monitoring.
public final class LoadTrace {
    /// Files in the folder of traces, by what experiments call them.
    public static final SortedMap<String, String> PRESETS =
            Collections.unmodifiableSortedMap(
                    new TreeMap<>(
                            Map.of(
                                    "servegen-m-large", "servegen/m-large_rate_10min.csv",
                                    "azure-llm-code", "azure-llm/AzureLLMInferenceTrace_code.csv",
                                    "mooncake-chat", "mooncake/conversation_trace.jsonl.gz",
                                    "nyc-taxi", "nab/nyc_taxi.csv")));

    public static final int MAX_ROWS = RequestTrace.MAX_RATE_ROWS;
    public static final long MAX_MILLIS = 400 * 86_400_000L;
    public static final double MAX_RATE = RequestTrace.MAX_RATE;
    private static final int MAX_TOKENS = 10_000_000;
    private static final long[] NO_BLOCKS = {};

    /// With fewer rows, a long distance between two is no sign of a gap.
    private static final int MIN_REGULAR_ROWS = 10;

    /// How a rate series is read.
    ///
    /// @param scale multiplies each rate
    /// @param zeroIsGap whether the recorder wrote 0 when it did not measure
    public record RateOptions(double scale, boolean interpolated, boolean zeroIsGap) {}

    private final Path file;
    private final List<String> notices;
    private int rows;

    private LoadTrace(Path file, List<String> notices) {
        this.file = file;
        this.notices = notices;
    }

    /// {@return the load, whose time 0 is the first row}
    ///
    /// @param notices gets rows that were left out, and gaps
    /// @throws TraceException when the file cannot be used
    public static ServiceLoad read(Path file, RateOptions options, List<String> notices) {
        var trace = new LoadTrace(file, notices);
        String first = LineRows.first(file, "#");
        if (first.startsWith("{")) {
            var mapper = new ObjectMapper();
            return trace.requests(LineRows.read(file, "#", line -> trace.mooncake(mapper, line)));
        }
        if (first.toLowerCase(Locale.ROOT).contains("contexttokens")
                || TraceFormat.REQUESTS.matches(file)) {
            TraceRead<RequestTrace.Request> azure = RequestTrace.rows(file);
            return trace.requests(
                    new TraceRead<>(
                            azure.source(),
                            azure.rows().stream().map(trace::azure).toList(),
                            azure.broken(),
                            0,
                            azure.notes()));
        }
        return trace.rates(RequestTrace.rateRows(file), options);
    }

    private void count() {
        if (++rows > MAX_ROWS) {
            throw new TraceException(
                    "%s: expected at most %d rows; cut it, or give a rate series"
                            .formatted(file, MAX_ROWS));
        }
    }

    private Request azure(RequestTrace.Request row) {
        count();
        return new Request(row.at(), (int) row.prompt(), (int) row.answer(), NO_BLOCKS);
    }

    private Request mooncake(ObjectMapper mapper, String line) {
        count();
        try {
            JsonNode row = mapper.readTree(line);
            long[] blocks = new long[row.path("hash_ids").size()];
            Arrays.setAll(blocks, i -> row.path("hash_ids").path(i).asLong());
            return new Request(
                    number(row, "timestamp", Long.MAX_VALUE / 2),
                    (int) number(row, "input_length", MAX_TOKENS),
                    (int) number(row, "output_length", MAX_TOKENS),
                    blocks);
        } catch (JsonProcessingException malformed) {
            throw new IllegalArgumentException("expected a JSON object", malformed);
        }
    }

    private static long number(JsonNode row, String name, long max) {
        JsonNode value = row.path(name);
        if (!value.isNumber() || value.asDouble() < 0 || value.asDouble() > max) {
            throw new IllegalArgumentException(
                    "%s: expected a number from 0 to %d, found \"%s\""
                            .formatted(name, max, value.asText()));
        }
        return value.asLong();
    }

    private ServiceLoad requests(TraceRead<Request> read) {
        notices.addAll(read.requireRows().notices());
        List<Request> sorted =
                read.rows().stream().sorted(Comparator.comparingLong(Request::atMillis)).toList();
        long originAt = sorted.getFirst().atMillis();
        requireSpan(sorted.getLast().atMillis() - originAt);
        return new ServiceLoad.Requests(
                sorted.stream()
                        .map(one ->
                                new Request(
                                        one.atMillis() - originAt,
                                        one.promptTokens(),
                                        one.outputTokens(),
                                        one.blocks()))
                        .toList());
    }

    private ServiceLoad rates(TraceRead<RequestTrace.Rate> read, RateOptions options) {
        notices.addAll(read.requireRows().notices());
        TreeMap<Long, Double> rates = new TreeMap<>();
        read.rows()
                .forEach(one ->
                        rates.put(
                                one.atMillis(),
                                one.perSecond() == 0 && options.zeroIsGap()
                                        ? Double.NaN
                                        : one.perSecond() * options.scale()));
        long[] times = rates.keySet().stream().mapToLong(Long::longValue).toArray();
        if (times.length < 2) {
            throw new TraceException(
                    "%s: expected rates at two times or more, found one".formatted(file));
        }
        long[] distances =
                IntStream.range(1, times.length)
                        .mapToLong(i -> times[i] - times[i - 1])
                        .sorted()
                        .toArray();
        long step = distances[(distances.length - 1) / 2];
        boolean regular =
                times.length >= MIN_REGULAR_ROWS
                        && 2
                                        * Arrays.stream(distances)
                                                .filter(one -> Math.abs(one - step) <= step / 10)
                                                .count()
                                > distances.length;
        for (int i = 1; regular && i < times.length; i++) {
            if (times[i] - times[i - 1] > step * 3 / 2) {
                rates.put(times[i - 1] + step, Double.NaN);
            }
        }
        long[] starts =
                LongStream.concat(
                                rates.keySet().stream().mapToLong(Long::longValue),
                                LongStream.of(rates.lastKey() + step))
                        .map(at -> at - times[0])
                        .toArray();
        double[] values = rates.values().stream().mapToDouble(Double::doubleValue).toArray();
        requireSpan(starts[values.length]);
        long gapMillis =
                IntStream.range(0, values.length)
                        .filter(i -> Double.isNaN(values[i]))
                        .mapToLong(i -> starts[i + 1] - starts[i])
                        .sum();
        if (gapMillis > 0) {
            notices.add(
                    "%s: %d s are gaps in the recording; no load is reported or judged there"
                            .formatted(read.source(), gapMillis / 1_000));
        }
        return new RateSeries(starts, values, options.interpolated());
    }

    private void requireSpan(long millis) {
        if (millis > MAX_MILLIS) {
            throw new TraceException(
                    "%s: expected at most %d days, found %d; check the unit of its times"
                            .formatted(file, MAX_MILLIS / 86_400_000, millis / 86_400_000));
        }
    }
}
