package io.stoker.simulator.edge.table;

import io.stoker.model.JobSpec;
import io.stoker.simulator.recorded.JobDetails;
import io.stoker.simulator.recorded.JobDetailsBuilder;
import io.stoker.simulator.recorded.RecordedQueues;
import io.stoker.simulator.recorded.RecordedRequest;
import io.stoker.simulator.workload.RecordedJob;
import io.stoker.spec.document.Quantities;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/// Reads where and for whom the jobs of a table could run. All these columns are optional, so a
/// value that cannot be read is reported and its job is kept.

public final class TableDetails {
    private static final String TYPED = "gres/gpu:";
    private static final List<String> KNOWN =
            List.of("cpu", "mem", "node", "gres/gpu", "billing", "energy");
    private static final long MAX_COUNT = 1L << 32;
    private static final int MAX_NAMED = 20;
    private static final int MAX_CACHED = 10_000;

    private final Set<String> unusedResources = new TreeSet<>();
    private final Map<String, String> unreadable = new TreeMap<>();
    private final Map<String, RecordedRequest> requests = new HashMap<>();
    private final Map<RecordedQueues, RecordedQueues> queues = new HashMap<>();

    private final JobColumns columns;

    /// The cells of one row by the names of their columns. A wrong value throws
    /// IllegalArgumentException.
    public interface Row {
        String text(String column);

        Optional<BigDecimal> exact(String column);

        long number(String column, long min, long max);
    }

    public TableDetails(JobColumns columns) {
        this.columns = columns;
    }

    public JobDetails read(Row row, String resources, long eligibleMillis, long waitMillis) {
        // `trace inspect` streams a dump, so the cache must not grow with it.
        if (requests.size() > MAX_CACHED) {
            requests.clear();
        }
        // The first value of a resource counts.
        String all =
                resources
                        + column(row, "node", JobColumn.NODES)
                        + column(row, "cpu", JobColumn.CPUS)
                        + optional(
                                        row,
                                        JobColumn.GPU_TYPE,
                                        name -> "," + TYPED + row.text(name) + "=1")
                                .orElse("");
        String selector = text(row, JobColumn.CONSTRAINTS).replace('&', ',');
        return new JobDetails(
                queues.computeIfAbsent(
                        new RecordedQueues(
                                text(row, JobColumn.ACCOUNT),
                                text(row, JobColumn.PARTITION),
                                text(row, JobColumn.QOS)),
                        same -> same),
                requests.computeIfAbsent(all + "\n" + selector, _ -> request(all, selector)),
                optional(row, JobColumn.PRIORITY, name -> row.number(name, -MAX_COUNT, MAX_COUNT))
                        .map(OptionalLong::of)
                        .orElse(OptionalLong.empty()),
                eligibleMillis,
                waitMillis,
                Optional.empty());
    }

    private String column(Row row, String resource, JobColumn column) {
        return optional(
                        row,
                        column,
                        name ->
                                row.exact(name)
                                        .map(number ->
                                                Long.toString(
                                                        (long) Math.ceil(number.doubleValue())))
                                        .orElse(row.text(name)))
                .map(text -> "," + resource + "=" + text)
                .orElse("");
    }

    private RecordedRequest request(String resources, String selector) {
        Map<String, String> amounts = new TreeMap<>();
        for (String resource : resources.split(",")) {
            String[] parts = resource.strip().split("=", 2);
            if (parts.length == 2) {
                amounts.putIfAbsent(parts[0], parts[1]);
            }
        }
        amounts.keySet().stream()
                .filter(name -> !KNOWN.contains(name) && !name.startsWith(TYPED))
                .forEach(unusedResources::add);
        long nodes =
                amount(amounts, "node", text -> Quantities.whole(text, 0, JobSpec.MAX_WORKERS));
        long cores = amount(amounts, "cpu", text -> Quantities.whole(text, 0, MAX_COUNT));
        return new RecordedRequest(
                (int) Math.max(0, nodes),
                nodes > 1,
                amounts.keySet().stream()
                        .filter(name -> name.startsWith(TYPED))
                        .map(name -> name.substring(TYPED.length()))
                        .toList(),
                cores < 0 ? RecordedRequest.UNKNOWN : 1_000 * cores,
                amount(amounts, "mem", Quantities::memoryMib),
                selector);
    }

    private long amount(
            Map<String, String> amounts, String name, Function<String, OptionalLong> reader) {
        String text = amounts.get(name);
        long value =
                text == null
                        ? RecordedRequest.UNKNOWN
                        : reader.apply(text).orElse(RecordedRequest.UNKNOWN);
        if (text != null && value < 0) {
            unreadable.putIfAbsent(
                    name,
                    "%s: expected an amount, found \"%s\"; run sacct with --noconvert"
                            .formatted(name, text));
        }
        return value;
    }

    private String text(Row row, JobColumn column) {
        return optional(row, column, row::text).orElse("");
    }

    public <T> Optional<T> optional(Row row, JobColumn meaning, Function<String, T> reader) {
        String column = columns.name(meaning);
        try {
            return Cells.isAbsent(row.text(column))
                    ? Optional.empty()
                    : Optional.of(reader.apply(column));
        } catch (IllegalArgumentException wrong) {
            unreadable.putIfAbsent(column, String.valueOf(wrong.getMessage()));
            return Optional.empty();
        }
    }

    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        unreadable.values().forEach(first -> notes.add("some values are not used: " + first));
        if (!unusedResources.isEmpty()) {
            notes.add(
                    "resources that are not used: "
                            + String.join(
                                    ", ", unusedResources.stream().limit(MAX_NAMED).toList()));
        }
        return notes;
    }

    /// Slurm's priorities have 32 bits, and neighbours near the top must keep their order.
    public static void scalePriorities(List<RecordedJob> jobs, Consumer<String> notes) {
        long[] values =
                jobs.stream()
                        .flatMapToLong(job -> job.details().priority().stream())
                        .sorted()
                        .distinct()
                        .toArray();
        if (values.length == 0 || values[values.length - 1] <= JobSpec.MAX_PRIORITY) {
            return;
        }
        notes.accept(
                "priorities exceed %d, so they are spread evenly below that, in their order"
                        .formatted(JobSpec.MAX_PRIORITY));
        jobs.replaceAll(job -> {
            JobDetails old = job.details();
            OptionalLong rank =
                    old.priority().stream()
                            .map(value ->
                                    (Arrays.binarySearch(values, value) + 1L)
                                            * JobSpec.MAX_PRIORITY
                                            / values.length)
                            .findAny();
            return job.withDetails(JobDetailsBuilder.builder(old).priority(rank).build());
        });
    }
}
