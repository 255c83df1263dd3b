package io.stoker.simulator.edge.trace;

import io.stoker.simulator.workload.RecordedJob;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reader of what Slurm's accounting prints:
///
/// ```
/// TZ=UTC sacct --allusers --allocations --parsable2 --starttime 2026-01-01 --endtime 2026-02-01 \
///   --format JobID,User,Submit,Elapsed,Timelimit,State,AllocTRES
/// ```
///
/// It is one of the tables that [JobTable] reads.
public final class SlurmTrace {

    /// How to get a dump that can be read.
    static final String COMMAND =
            "dump the jobs with `SLURM_TIME_FORMAT=standard sacct --allusers --allocations --parsable2 --format JobID,User,Account,Partition,QOS,Priority,Submit,Eligible,Start,Elapsed,Timelimit,State,AllocTRES`";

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
        return new JobTable(file, Map.of(), 1).read();
    }
}
