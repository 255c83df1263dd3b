package io.stoker.simulator.edge.trace;

import io.stoker.model.JobSpec;
import io.stoker.simulator.recorded.JobDetails;
import io.stoker.simulator.recorded.RecordedQueues;
import io.stoker.simulator.recorded.RecordedRequest;
import io.stoker.simulator.workload.RecordedJob;
import io.stoker.spec.document.Quantities;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// Reader of the Standard Workload Format, in which most recorded and modelled workloads of
/// parallel machines are kept.
///
/// One job a line, 18 whole numbers with spaces between them, -1 for unknown; lines that begin with
/// `;` are comments. Used are, counted from 1: 1 the number, 2 the submission (s), 4 the run time
/// (s), 5 the processors it got, 8 those it asked for (taken when field 5 is unknown), 9 the time
/// it asked for (s), 12 the user; and where known 3 the wait, 13 the group, 15 the queue and 16 the
/// partition. A processor stands for a GPU. Files may be compressed.
///
/// Source: "The Standard Workload Format", version 2, of the Parallel Workloads Archive.
public final class SwfTrace {

    private static final String PRESET = "swf-";
    private static final int FIELDS = 18;
    private static final long MOST_SECONDS = 1_000_000_000_000L;
    private static final Pattern SPACE = Pattern.compile("\\s+");

    private SwfTrace() {}

    /// {@return whether this names a file of the folder of traces, such as `swf-lublin_256`}
    public static boolean names(String trace) {
        return trace.startsWith(PRESET) && trace.length() > PRESET.length();
    }

    /// {@return where a preset lies in the folder of traces}
    public static String file(String preset) {
        return "swf/%s.swf.gz".formatted(preset.substring(PRESET.length()));
    }

    /// Reads a file.
    public static TraceRead<RecordedJob> read(Path file) {
        return LineRows.read(file, ";", line -> job(SPACE.split(line)));
    }

    private static RecordedJob job(String[] fields) {
        if (fields.length != FIELDS) {
            throw new IllegalArgumentException(
                    "expected %d fields, found %d".formatted(FIELDS, fields.length));
        }
        long granted = number(fields, 5, "processors", -1, JobSpec.MAX_WORKERS);
        long processors =
                granted > 0
                        ? granted
                        : number(fields, 8, "processors asked for", 1, JobSpec.MAX_WORKERS);
        long user = number(fields, 12, "user", -1, Integer.MAX_VALUE);
        return new RecordedJob(
                1_000 * number(fields, 2, "submission", 0, MOST_SECONDS),
                "job-" + number(fields, 1, "job number", 0, Long.MAX_VALUE),
                user < 0 ? "unknown" : "user-" + user,
                (int) processors,
                1_000 * number(fields, 4, "run time", 0, MOST_SECONDS),
                0,
                "",
                1_000 * Math.max(0, number(fields, 9, "time asked for", -1, MOST_SECONDS)),
                details(fields));
    }

    private static JobDetails details(String[] fields) {
        long wait =
                Quantities.number(fields[2])
                        .map(BigDecimal::doubleValue)
                        .filter(seconds -> seconds >= 0 && seconds <= MOST_SECONDS)
                        .map(seconds -> Math.round(1_000 * seconds))
                        .orElse(-1L);
        // Like a QOS, a group binds only where the experiment has a queue of its name.
        var queues =
                new RecordedQueues(
                        named("queue-", fields[14]),
                        named("partition-", fields[15]),
                        named("group-", fields[12]));
        return new JobDetails(
                queues, RecordedRequest.NONE, OptionalLong.empty(), 0, wait, Optional.empty());
    }

    private static String named(String prefix, String number) {
        return number.startsWith("-") ? "" : (prefix + number).intern();
    }

    private static long number(String[] fields, int field, String name, long least, long most) {
        String text = fields[field - 1];
        try {
            long value = Long.parseLong(text);
            if (value >= least && value <= most) {
                return value;
            }
        } catch (NumberFormatException notANumber) {
            // Said below, together with numbers out of range.
        }
        throw new IllegalArgumentException(
                "field %d (%s): expected a whole number from %d to %d, found \"%s\""
                        .formatted(field, name, least, most, text));
    }
}
