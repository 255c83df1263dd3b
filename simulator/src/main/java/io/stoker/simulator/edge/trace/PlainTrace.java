package io.stoker.simulator.edge.trace;

import io.stoker.model.JobSpec;
import io.stoker.model.capacity.GpuRequest;
import io.stoker.model.policy.PriorityClass;
import io.stoker.simulator.recorded.JobDetails;
import io.stoker.simulator.recorded.RecordedQueues;
import io.stoker.simulator.recorded.RecordedRequest;
import io.stoker.simulator.workload.PlainRow;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.text.CsvText;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reader of Stoker's own plain trace, a CSV file with the header
/// `submit_s,name,workers,gpus,gpu_type,duration_s,priority,deadline_s`.
///
/// Times are seconds, or durations as in job files. `gpus` is per worker and may be a fraction of
/// one. `gpu_type` is empty or `A|B`. `priority` is `low`, `normal`, `high` or a number, empty for
/// normal. `deadline_s` counts from the submission, empty for none. Lines that begin with `#` are
/// skipped. Rows need not be sorted. Two more columns may follow: `user`, and `expected_s`, the run
/// time that a job declares, empty for the real one. Further columns hold the [JobDetails].
public final class PlainTrace {

    private static final List<String> COLUMNS =
            List.of(
                    "submit_s",
                    "name",
                    "workers",
                    "gpus",
                    "gpu_type",
                    "duration_s",
                    "priority",
                    "deadline_s");

    private static final String DETAILS =
            ",queue,partition,qos,cpus,memory,one_per_node,node_selector,eligible_s,wait_s";
    private static final Pattern WITH_UNIT = Pattern.compile("[A-Za-z:]");

    private PlainTrace() {}

    /// Reads a file.
    public static TraceRead<PlainRow> read(Path file) {
        List<PlainRow> rows = new ArrayList<>();
        return scan(file, rows::add).result(rows);
    }

    static CsvRows scan(Path file, Consumer<PlainRow> each) {
        return new CsvRows(file, TraceFormat.PLAIN.columns())
                .scan(row -> each.accept(row(row)))
                .namingUnused();
    }

    /// {@return the priority that a word or a number means, when it means one}
    public static OptionalInt priority(String text) {
        if (text.isEmpty()) {
            return OptionalInt.of(JobSpec.NORMAL_PRIORITY);
        }
        Optional<PriorityClass> known = PriorityClass.named(text);
        if (known.isPresent()) {
            return OptionalInt.of(known.get().priority());
        }
        try {
            int value = Integer.parseInt(text.replaceFirst("[.,]0+$", ""));
            return Math.abs((long) value) <= 1_000_000
                    ? OptionalInt.of(value)
                    : OptionalInt.empty();
        } catch (NumberFormatException notANumber) {
            return OptionalInt.empty();
        }
    }

    /// Writes rows in the same format; the same rows are read again.
    ///
    /// @param about lines for people that stand above the header
    public static void write(List<PlainRow> rows, List<String> about, Appendable out)
            throws IOException {
        for (String line : about) {
            out.append("# ").append(line.replaceAll("[\\r\\n]", " ")).append('\n');
        }
        boolean detailed = rows.stream().anyMatch(row -> !row.details().equals(JobDetails.NONE));
        out.append(String.join(",", COLUMNS))
                .append(detailed ? DETAILS : "")
                .append(",user,expected_s")
                .append('\n');
        for (PlainRow row : rows) {
            List<String> fields =
                    List.of(
                            seconds(row.submitMillis()),
                            row.name(),
                            Integer.toString(row.workers()),
                            BigDecimal.valueOf((long) row.gpus() * row.gpuMilliEach(), 3)
                                    .stripTrailingZeros()
                                    .toPlainString(),
                            String.join("|", row.types()),
                            seconds(row.durationMillis()),
                            Integer.toString(row.priority()),
                            row.deadlineMillis() == 0 ? "" : seconds(row.deadlineMillis()),
                            row.user(),
                            row.expectedMillis() == 0 ? "" : seconds(row.expectedMillis()));
            // Scripts find the first eight columns by number, and the last two at the end.
            List<String> all = new ArrayList<>(fields);
            all.addAll(COLUMNS.size(), detailed ? details(row).toList() : List.of());
            out.append(String.join(",", all.stream().map(CsvText::field).toList()));
            out.append('\n');
        }
    }

    private static String seconds(long millis) {
        return BigDecimal.valueOf(millis, 3).stripTrailingZeros().toPlainString();
    }

    private static PlainRow row(CsvRows.Row row) {
        double gpus = row.decimal("gpus");
        int count = (int) Math.ceil(gpus);
        int milli =
                count == 0 ? 0 : gpus < 1 ? (int) Math.round(gpus * 1_000) : GpuRequest.WHOLE_MILLI;
        if (count > GpuRequest.MAX_PER_NODE || (gpus > 1 && gpus != count)) {
            throw new IllegalArgumentException(
                    "gpus: expected a fraction of one or a whole number up to %d, found \"%s\""
                            .formatted(GpuRequest.MAX_PER_NODE, row.text("gpus")));
        }
        String priority = row.text("priority");
        String deadline = row.text("deadline_s");
        String expected = row.text("expected_s");
        String user = row.text("user");
        return new PlainRow(
                millis(row, "submit_s"),
                JobSpec.requireText(
                        "name", row.text("name").isEmpty() ? "job" : row.text("name"), 128),
                (int) row.number("workers", 1, JobSpec.MAX_WORKERS),
                count,
                milli,
                types(row.text("gpu_type")),
                millis(row, "duration_s"),
                priority(priority)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "priority: expected low, normal, high or a number, found \"%s\""
                                                .formatted(priority))),
                deadline.isEmpty() ? 0 : millis(row, "deadline_s"),
                user.isEmpty() ? user : JobSpec.requireText("user", user, 64),
                expected.isEmpty() ? 0 : millis(row, "expected_s"),
                details(row));
    }

    private static List<String> types(String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split("\\|")).filter(type -> !type.isEmpty()).toList();
    }

    private static Stream<String> details(PlainRow row) {
        JobDetails details = row.details();
        RecordedRequest request = details.request();
        return Stream.of(
                details.queues().queue(),
                details.queues().partition(),
                details.queues().qos(),
                request.cpuMilli() < 0 ? "" : request.cpuMilli() / row.workers() + "m",
                request.memoryMib() < 0 ? "" : request.memoryMib() / row.workers() + "Mi",
                request.onePerNode() && request.workers() == row.workers() ? "true" : "",
                request.selector(),
                details.eligibleMillis() == 0 ? "" : seconds(details.eligibleMillis()),
                details.waitMillis() < 0 ? "" : seconds(details.waitMillis()));
    }

    private static JobDetails details(CsvRows.Row row) {
        String apart = row.text("one_per_node");
        boolean onePerNode =
                !apart.isEmpty()
                        && Quantities.truth(apart)
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "one_per_node: expected true or false, found \"%s\""
                                                        .formatted(apart)));
        var details =
                new JobDetails(
                        new RecordedQueues(
                                row.text("queue"), row.text("partition"), row.text("qos")),
                        new RecordedRequest(
                                onePerNode
                                        ? (int) row.number("workers", 1, JobSpec.MAX_WORKERS)
                                        : 0,
                                onePerNode,
                                List.of(),
                                total(row, "cpus", "8 or 500m", Quantities::cpuMilli),
                                total(row, "memory", "64Gi", Quantities::memoryMib),
                                row.text("node_selector")),
                        OptionalLong.empty(),
                        row.text("eligible_s").isEmpty() ? 0 : millis(row, "eligible_s"),
                        row.text("wait_s").isEmpty() ? -1 : millis(row, "wait_s"),
                        Optional.empty());
        return details.equals(JobDetails.NONE) ? JobDetails.NONE : details;
    }

    /// {@return a worker's amount for all workers together}
    private static long total(
            CsvRows.Row row, String column, String example, Function<String, OptionalLong> reader) {
        String text = row.text(column);
        if (text.isEmpty()) {
            return RecordedRequest.UNKNOWN;
        }
        return row.number("workers", 1, JobSpec.MAX_WORKERS)
                * reader.apply(row.exact(column).map(BigDecimal::toPlainString).orElse(text))
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "%s: expected an amount such as %s, found \"%s\""
                                                .formatted(column, example, text)));
    }

    private static long millis(CsvRows.Row row, String column) {
        String text = row.text(column);
        boolean withUnit = WITH_UNIT.matcher(text).find() && Quantities.number(text).isEmpty();
        OptionalLong millis =
                withUnit
                        ? Quantities.durationMillis(text, Quantities.MAX_MILLIS)
                        : OptionalLong.empty();
        return millis.orElseGet(() -> Math.round(row.decimal(column) * 1_000));
    }
}
