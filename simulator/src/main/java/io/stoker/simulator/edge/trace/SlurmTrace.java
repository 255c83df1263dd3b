package io.stoker.simulator.edge.trace;

import io.stoker.model.JobSpec;
import io.stoker.simulator.workload.RecordedJob;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reader of what Slurm's accounting prints:
///
/// ```
/// TZ=UTC sacct --allusers --allocations --parsable2 --starttime 2026-01-01 --endtime 2026-02-01 \
///   --format JobID,User,Submit,Elapsed,Timelimit,State,AllocTRES
/// ```
///
/// Other separators, fixed widths, the `Raw` columns, `Start` with `End`, and `ReqTRES` are read
/// too. A job holds the GPUs that `AllocTRES` names as `gres/gpu`, for `Elapsed`. Each task of an
/// array (`12_7`) and each part of a heterogeneous job (`12+1`) is a job; steps (`12.batch`,
/// `12.0`) are parts of a job's own row and are passed over. Left out, and reported, are jobs that
/// never started or had not ended yet. [SlurmDetails] reads the other columns.
public final class SlurmTrace {

    /// How to get a dump that can be read.
    static final String COMMAND =
            "dump the jobs with `SLURM_TIME_FORMAT=standard sacct --allusers --allocations --parsable2 --format JobID,User,Account,Partition,QOS,Priority,Submit,Eligible,Start,Elapsed,Timelimit,State,AllocTRES`";

    private static final List<String> COLUMNS =
            List.of(
                    "JobID/JobIDRaw",
                    "Submit",
                    "Elapsed/ElapsedRaw/End",
                    "State",
                    "AllocTRES/ReqTRES");

    private static final String GPU = "gres/gpu";
    private static final Pattern SPAN =
            Pattern.compile("(?:(\\d{1,6})-)?(?:(\\d{1,3}):)?(\\d{1,3}):(\\d{2})(?:\\.\\d+)?");

    private static final Pattern LONG_DELIMITER =
            Pattern.compile(
                    "(?i)(?:JobID(?:Raw)?|Submit|Elapsed|State)([^\\w\\s\"]{2,8}|[^\\w\\s\",;|%])[A-Z]");
    private static final Pattern ROW =
            Pattern.compile(
                    "gres/gpu[=:]|\\b(?:billing|cpu)=\\d|\\d\\.(?:batch|extern)\\b|\\b(?:COMPLETED|CANCELLED|FAILED|TIMEOUT|RUNNING|PENDING)\\b");

    private SlurmTrace() {}

    /// {@return what to do with a dump of `sacct` whose columns cannot be told; empty for other
    /// files}
    static Optional<String> remedy(List<String> head) {
        String first =
                head.stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .findFirst()
                        .orElse("");
        Matcher delimiter = LONG_DELIMITER.matcher(first);
        if (delimiter.find()) {
            return Optional.of(
                    "it looks like sacct's output with --delimiter='%s': replace that with |, or %s"
                            .formatted(delimiter.group(1), COMMAND));
        }
        return ROW.matcher(first).find()
                ? Optional.of(
                        "it looks like sacct's output with --noheader: add a first line with the names from its --format, with | between all fields, or "
                                + COMMAND)
                : Optional.empty();
    }

    /// Reads a file.
    public static TraceRead<RecordedJob> read(Path file) {
        List<RecordedJob> jobs = new ArrayList<>();
        CsvRows table = scan(file, jobs::add);
        SlurmDetails.scalePriorities(jobs, table);
        return table.result(jobs);
    }

    static CsvRows scan(Path file, Consumer<RecordedJob> each) {
        try {
            var details = new SlurmDetails();
            CsvRows table =
                    new CsvRows(file, COLUMNS)
                            .scan(row -> job(row, details).ifPresent(each))
                            .namingUnused();
            details.notes().forEach(table::note);
            return table;
        } catch (TraceException wrong) {
            throw new TraceException(wrong.getMessage() + "; " + COMMAND, wrong);
        }
    }

    /// {@return the job of a line, none for a step}
    private static Optional<RecordedJob> job(CsvRows.Row row, SlurmDetails details) {
        String id = row.text(row.has("JobID") ? "JobID" : "JobIDRaw");
        if (id.indexOf('.') >= 0) {
            return Optional.empty();
        }
        long run = runMillis(row);
        String state = row.text("State").toUpperCase(Locale.ROOT);
        if (state.equals("PENDING") || run == 0) {
            throw new IllegalArgumentException(
                    "State: expected a job that ran, found %s after %s"
                            .formatted(
                                    row.text("State"),
                                    row.has("Elapsed") ? row.text("Elapsed") : run / 1_000 + " s"));
        }
        if (List.of("RUNNING", "SUSPENDED", "COMPLETING").contains(state)) {
            throw new IllegalArgumentException(
                    "State: expected a job that has ended, found %s: how long it runs is not known yet"
                            .formatted(state));
        }
        String user = row.text("User");
        long submittedAt = submitted(row);
        String resources = row.text(row.has("AllocTRES") ? "AllocTRES" : "ReqTRES");
        return Optional.of(
                new RecordedJob(
                        submittedAt,
                        JobSpec.requireText("JobID", "job-" + id, 128),
                        user.isEmpty() ? "unknown" : JobSpec.requireText("User", user, 64),
                        gpus(resources),
                        run,
                        0,
                        "",
                        limitMillis(row),
                        details.read(row, resources, submittedAt, run)));
    }

    /// {@return the GPUs in a list such as `cpu=8,gres/gpu=2,gres/gpu:a100=2,node=1`: the total, or
    /// the sum over types where there is none}
    private static int gpus(String resources) {
        long total = 0;
        long typed = 0;
        for (String resource : resources.split(",")) {
            int equals = resource.indexOf('=');
            String name = resource.substring(0, Math.max(0, equals));
            if (name.equals(GPU)) {
                total += count(resource, equals);
            } else if (name.startsWith(GPU + ":")) {
                typed += count(resource, equals);
            }
        }
        long gpus = total > 0 ? total : typed;
        if (gpus < (resources.contains("cpu=") ? 0 : 1) || gpus > JobSpec.MAX_WORKERS) {
            throw new IllegalArgumentException(
                    "AllocTRES: expected cpu, or gres/gpu=1 to %d, found \"%s\""
                            .formatted(JobSpec.MAX_WORKERS, resources));
        }
        return (int) gpus;
    }

    private static long count(String resource, int equals) {
        try {
            return Long.parseLong(resource.substring(equals + 1));
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException(
                    "AllocTRES: expected a whole number of GPUs, found \"%s\"".formatted(resource),
                    notANumber);
        }
    }

    /// {@return a span of Slurm's: `D-HH:MM:SS`, `HH:MM:SS` or `MM:SS`}
    private static long spanMillis(String column, String text) {
        Matcher span = SPAN.matcher(text);
        if (!span.matches()) {
            throw new IllegalArgumentException(
                    "%s: expected a time such as 1-12:00:00 or 00:05:00, found \"%s\""
                            .formatted(column, text));
        }
        long hours = 24 * part(span, 1) + part(span, 2);
        return 1_000 * (3_600 * hours + 60 * part(span, 3) + part(span, 4));
    }

    private static long part(Matcher span, int group) {
        return Optional.ofNullable(span.group(group)).map(Long::parseLong).orElse(0L);
    }

    private static long submitted(CsvRows.Row row) {
        try {
            return row.time("Submit");
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(
                    wrong.getMessage() + "; run sacct with SLURM_TIME_FORMAT=standard", wrong);
        }
    }

    private static long runMillis(CsvRows.Row row) {
        if (row.has("Elapsed")) {
            return spanMillis("Elapsed", row.text("Elapsed"));
        }
        if (row.has("ElapsedRaw")) {
            return 1_000 * row.number("ElapsedRaw", 0, Integer.MAX_VALUE);
        }
        return row.text("End").equals("Unknown")
                ? 0
                : Math.max(0, row.time("End") - row.time("Start"));
    }

    /// {@return the limit; 0 for `UNLIMITED`, `Partition_Limit` and nothing}
    private static long limitMillis(CsvRows.Row row) {
        boolean raw = !row.has("Timelimit");
        String text = row.text(raw ? "TimelimitRaw" : "Timelimit");
        if (text.isEmpty() || Character.isLetter(text.charAt(0))) {
            return 0;
        }
        return raw
                ? 60_000 * row.number("TimelimitRaw", 0, Integer.MAX_VALUE)
                : spanMillis("Timelimit", text);
    }
}
