package io.stoker.simulator.edge.trace;

import io.stoker.simulator.edge.table.Header;
import io.stoker.simulator.edge.table.JobColumn;
import io.stoker.simulator.edge.table.JobColumns;
import io.stoker.simulator.edge.table.OtherLogs;
import io.stoker.simulator.edge.table.SeriesColumns;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Kinds of files that tell of jobs, or of requests to a service. Most are known by the columns of
/// their header.
public enum TraceFormat {
    PLAIN("plain", "submit_s", "workers", "gpus", "duration_s"),
    OPENB("openb", "cpu_milli", "memory_mib", "num_gpu", "gpu_milli"),
    RUN("run", "workers", "gpus", "submitted_s", "ran_s"),
    CHRONUS("chronus", "num_gpu", "submit_time", "expect_time_list"),
    MURI("muri", "num_gpu", "submit_time", "iterations", "iteration_time"),
    SURF("surf", "submission_time", "duration", "cpu_count"),
    ITP("itp", "submission_time", "duration", "num_gpu"),
    POLLUX("pollux", "time", "application", "num_replicas", "batch_size"),
    SACCT("sacct", "JobID/JobIDRaw", "Submit/Elapsed/State"),
    SWF("swf"),
    GAVEL("gavel"),
    JOBS("jobs"),
    JOURNAL("journal"),
    RATES("rates", "t_seconds", "requests_per_second"),
    REQUESTS("requests", "TIMESTAMP", "ContextTokens", "GeneratedTokens"),
    TABLE("table");

    private static final Pattern SWF_LINE =
            Pattern.compile("\\s*;.*|\\s*\\d+(\\s+-?[\\d.]+){17}\\s*");
    private static final int LEAST_TABS = 9;
    private static final int MAX_SERIES_COLUMNS = 3;

    private final String word;
    private final List<String> columns;

    TraceFormat(String word, String... columns) {
        this.word = word;
        this.columns = List.of(columns);
    }

    /// {@return what people call it}
    public String word() {
        return word;
    }

    /// {@return whether its rows are requests to a service, or their rate, and no jobs}
    public boolean ofRequests() {
        return this == RATES || this == REQUESTS;
    }

    /// {@return whether its rows say how many GPUs a job held, but not in which workers}
    public boolean countsGpus() {
        return switch (this) {
            case CHRONUS, MURI, SURF, ITP, POLLUX, SACCT, SWF, GAVEL, TABLE -> true;
            case PLAIN, OPENB, RUN, JOBS, JOURNAL, RATES, REQUESTS -> false;
        };
    }

    /// {@return all words, as people type them}
    public static List<String> words() {
        return Arrays.stream(values()).map(TraceFormat::word).toList();
    }

    /// {@return the format of this word}
    public static Optional<TraceFormat> named(String word) {
        return Arrays.stream(values()).filter(format -> format.word.equals(word)).findFirst();
    }

    /// {@return the format of a file, by its first line that is not empty and no `#` comment}
    ///
    /// @throws TraceException when it is like none of them
    public static TraceFormat of(Path file) {
        List<String> head = TraceInput.head(file);
        String line =
                head.stream()
                        .filter(one -> !one.isBlank() && !one.startsWith("#"))
                        .findFirst()
                        .orElseThrow(() ->
                                new TraceException(
                                        "%s: expected jobs, found an empty file".formatted(file)));
        List<Header> headers = Header.candidates(head);
        for (Header header : headers) {
            for (TraceFormat format : values()) {
                if (!format.columns.isEmpty() && header.missing(format.columns).isEmpty()) {
                    return format.orTable(head);
                }
            }
        }
        Optional<String> noTable = JobColumns.of(head, Map.of()).orElseThrow().problem();
        if (noTable.isEmpty()) {
            return TABLE;
        }
        if (SWF_LINE.matcher(line).matches()) {
            return SWF;
        }
        // Its lines are rows from the first on, which end with a number.
        if (line.chars().filter(c -> c == '\t').count() >= LEAST_TABS
                && line.strip().matches(".*\t[-\\d.]+")) {
            return GAVEL;
        }
        if (line.startsWith("{") && line.contains("\"apiVersion\"")) {
            return JOBS;
        }
        if (OtherLogs.remedy(head).orElse(null) instanceof String remedy) {
            throw new TraceException("%s has no known format; %s".formatted(file, remedy));
        }
        if (isSeries(head)) {
            return RATES;
        }
        throw new TraceException(
                "%s: its first line is like that of no known format (%s): \"%s\"%s"
                        .formatted(
                                file,
                                String.join(", ", words()),
                                line.length() > 100 ? line.substring(0, 100) + "..." : line,
                                SlurmTrace.remedy(head)
                                                .map(text -> "; " + text)
                                                .orElseGet(() -> nearest(headers))
                                        + "; "
                                        + noTable.get()));
    }

    /// Other tables use the few names of these two formats too, and say more.
    private TraceFormat orTable(List<String> head) {
        return (this == ITP || this == SURF)
                        && JobColumns.of(head, Map.of())
                                .filter(table ->
                                        table.has(JobColumn.GPUS)
                                                && (this == SURF
                                                        || table.has(JobColumn.START)
                                                        || table.all(
                                                                head, JobColumn.SUBMIT, ".*:.*")
                                                        || table.all(
                                                                head, JobColumn.DURATION, ".*:.*")
                                                        || !table.name(JobColumn.ID)
                                                                .equalsIgnoreCase("job_id")))
                                .isPresent()
                ? TABLE
                : this;
    }

    /// {@return whether its columns are found by their usual names}
    public boolean isTable() {
        return this == SACCT || this == TABLE;
    }

    /// A table with two columns of a job format is a faulty list of jobs instead.
    private static boolean isSeries(List<String> head) {
        return SeriesColumns.of(head)
                .map(SeriesColumns::header)
                .filter(header -> header.names().size() <= MAX_SERIES_COLUMNS)
                .filter(header ->
                        Arrays.stream(values())
                                .allMatch(one ->
                                        one.columns.size() - header.missing(one.columns).size()
                                                < 2))
                .isPresent();
    }

    /// {@return whether a file's header is that of this format}
    public boolean matches(Path file) {
        return Header.candidates(TraceInput.head(file)).stream()
                .anyMatch(header -> header.missing(columns).isEmpty());
    }

    List<String> columns() {
        return columns;
    }

    /// {@return a hint at the format of which a header has at least half the columns}
    private static String nearest(List<Header> headers) {
        String hint = "";
        int best = 0;
        for (Header header : headers) {
            for (TraceFormat format : values()) {
                List<String> missing = header.missing(format.columns);
                int found = format.columns.size() - missing.size();
                if (found > best && found >= missing.size()) {
                    best = found;
                    hint =
                            "; as %s it lacks the columns %s%s"
                                    .formatted(
                                            format.word,
                                            String.join(", ", missing),
                                            format == SACCT ? "; " + SlurmTrace.COMMAND : "");
                }
            }
        }
        return hint;
    }
}
