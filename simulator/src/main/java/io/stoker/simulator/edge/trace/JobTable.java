package io.stoker.simulator.edge.trace;

import static io.stoker.simulator.edge.table.JobColumn.DURATION;
import static io.stoker.simulator.edge.table.JobColumn.ELIGIBLE;
import static io.stoker.simulator.edge.table.JobColumn.END;
import static io.stoker.simulator.edge.table.JobColumn.GPUS;
import static io.stoker.simulator.edge.table.JobColumn.GPUS_PER_WORKER;
import static io.stoker.simulator.edge.table.JobColumn.ID;
import static io.stoker.simulator.edge.table.JobColumn.LIMIT;
import static io.stoker.simulator.edge.table.JobColumn.NODES;
import static io.stoker.simulator.edge.table.JobColumn.RESOURCES;
import static io.stoker.simulator.edge.table.JobColumn.START;
import static io.stoker.simulator.edge.table.JobColumn.STATE;
import static io.stoker.simulator.edge.table.JobColumn.SUBMIT;
import static io.stoker.simulator.edge.table.JobColumn.USER;
import static io.stoker.simulator.edge.table.JobColumn.WAIT;
import static io.stoker.simulator.edge.table.JobColumn.WORKERS;

import io.stoker.model.JobSpec;
import io.stoker.model.text.Plural;
import io.stoker.simulator.edge.table.Cells;
import io.stoker.simulator.edge.table.JobColumn;
import io.stoker.simulator.edge.table.JobColumns;
import io.stoker.simulator.edge.table.ResourceLists;
import io.stoker.simulator.edge.table.TableDetails;
import io.stoker.simulator.edge.table.TableTimes;
import io.stoker.simulator.recorded.JobDetails;
import io.stoker.simulator.workload.RecordedJob;
import io.stoker.simulator.workload.RecordedJobBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Reads any table with one job in each row, once. [JobColumns] says what the columns mean.
///
/// Jobs that never ran are left out and reported. Slurm's steps (`12.batch`, `12.0`) are parts of a
/// job's own row, and are passed over.
final class JobTable {
    private static final Pattern STEP = Pattern.compile("[\\d_+]+\\.(batch|extern|interactive)");
    private static final Pattern RUNNING =
            Pattern.compile("(?i)RUN(NING)?|[SU]SUSP|SUSPENDED|COMPLETING|R|1");

    /// PBS's identifiers end in the name of a server, and are no steps.
    private static final Pattern SACCT_STEP =
            Pattern.compile(".+\\.(\\d.*|batch|extern|interactive|TBD)");

    private static final Pattern CONTROL = Pattern.compile("(\\e\\[[\\d;]*m|\\p{Cc})++");

    private final Path file;
    private final JobColumns columns;
    private final CsvRows table;
    private final TableDetails details;
    private final TableTimes times;
    private final int gpusPerNode;
    private final boolean sacct;
    private final Set<String> notes = new LinkedHashSet<>();

    /// Running jobs with their starts. They run until the table's last time, which is known last.
    private final List<Map.Entry<RecordedJob, Long>> open = new ArrayList<>();

    private long lastAt;
    private int count;
    private int running;
    private boolean anyGpu;

    /// @param gpusPerNode what a job gets for each node where the table does not count GPUs
    JobTable(Path file, Map<String, String> given, int gpusPerNode) {
        List<String> head = TraceInput.head(file);
        this.file = file;
        this.gpusPerNode = gpusPerNode;
        columns =
                JobColumns.of(head, given)
                        .orElseThrow(() ->
                                new TraceException(file + ": expected jobs, found an empty file"));
        sacct = columns.isSacct();
        if (columns.problem().orElse(null) instanceof String problem) {
            throw new TraceException(
                    "%s: %s; its header is %s%s"
                            .formatted(
                                    file,
                                    problem,
                                    String.join(",", columns.header().names()),
                                    sacct && given.isEmpty() ? "; or " + SlurmTrace.COMMAND : ""));
        }
        table = new CsvRows(file, head, columns.header());
        details = new TableDetails(columns);
        times = new TableTimes(columns, notes::add, text -> new TraceException(file + ": " + text));
        times.requireUnit(head);
    }

    TraceRead<RecordedJob> read() {
        List<RecordedJob> jobs = new ArrayList<>();
        TableDetails.scalePriorities(jobs, scan(jobs::add)::note);
        return table.result(jobs);
    }

    CsvRows scan(Consumer<RecordedJob> each) {
        table.note("columns: " + columns.text());
        table.scan(row -> take(row, each)).namingUnused();
        open.forEach(job ->
                each.accept(
                        RecordedJobBuilder.builder(job.getKey())
                                .runMillis(Math.max(1, lastAt - job.getValue()))
                                .build()));
        if (running > 0) {
            notes.add(
                    "%d of %d jobs still ran, and count with their run time so far"
                            .formatted(running, count));
        }
        if (!columns.has(SUBMIT)) {
            notes.add("no column has the submission, so jobs arrive when they started");
        }
        if (columns.wholeNodes()) {
            notes.add(
                    "nothing counts GPUs (in Slurm, gres/gpu), so jobs hold whole nodes of %s; set cluster.gpus (--gpus-per-node for `stoker trace`)"
                            .formatted(Plural.of(gpusPerNode, "GPU")));
        } else if (!anyGpu) {
            notes.add(
                    "no job has a GPU; Slurm records them only if AccountingStorageTRES has gres/gpu; to count whole nodes, set gpus=none in "
                            + JobColumns.REMEDY);
        }
        if (columns.has(GPUS) && columns.has(WORKERS) && !columns.isGiven(GPUS)) {
            notes.add(
                    "%1$s is taken for the whole job; if it counts one worker's GPUs, set gpusPerWorker=%1$s in %2$s"
                            .formatted(columns.name(GPUS), JobColumns.REMEDY));
        }
        notes.forEach(table::note);
        details.notes().forEach(table::note);
        return table;
    }

    private void take(CsvRows.Row row, Consumer<RecordedJob> each) {
        String id = columns.has(ID) ? text(row, ID) : Integer.toString(count + 1);
        if (id.contains(".") && (sacct ? SACCT_STEP : STEP).matcher(id).matches()) {
            return;
        }
        long submittedAt = times.time(row, columns.has(SUBMIT) ? SUBMIT : START);
        String state = text(row, STATE);
        OptionalLong ran = runMillis(row, submittedAt);
        boolean runs = columns.has(STATE) ? RUNNING.matcher(state).matches() : ran.isEmpty();
        Optional<Long> startedAt = startedAt(row, submittedAt, ran.orElse(0));
        long run = ran.orElse(runs && startedAt.isPresent() ? 1 : 0);
        if (run <= 0 || state.equalsIgnoreCase("PENDING")) {
            throw new IllegalArgumentException(
                    "expected a job that ran, found %s after %d s"
                            .formatted(state.isEmpty() ? "an end" : state, run / 1_000));
        }
        RecordedJob job = job(row, printable(id), submittedAt, startedAt, run);
        count++;
        running += runs ? 1 : 0;
        anyGpu |= job.gpus() > 0;
        lastAt = Math.max(lastAt, startedAt.orElse(submittedAt) + ran.orElse(0));
        if (ran.isPresent()) {
            each.accept(job);
        } else {
            open.add(Map.entry(job, startedAt.orElseThrow()));
        }
    }

    private RecordedJob job(
            CsvRows.Row row, String id, long submittedAt, Optional<Long> startedAt, long run) {
        long eligibleAt =
                Math.max(
                        submittedAt,
                        Math.min(
                                optionalTime(row, ELIGIBLE, submittedAt).orElse(submittedAt),
                                startedAt.orElse(Long.MAX_VALUE)));
        long wait =
                startedAt
                        .filter(_ -> columns.has(SUBMIT))
                        .map(at -> Math.max(0, at - eligibleAt))
                        .orElse(-1L);
        String resources = resources(row);
        JobDetails own = details.read(row, resources, eligibleAt - submittedAt, wait);
        String user = user(row);
        int gpus = gpus(row, resources, own.request().workers());
        if (gpus == 0 && own.request().cpuMilli() < 0) {
            throw new IllegalArgumentException(
                    "expected a job with GPUs or a count of cores, found neither");
        }
        return new RecordedJob(
                submittedAt,
                JobSpec.requireText(columns.name(ID), "job-" + id, 128),
                user.isEmpty() ? "unknown" : JobSpec.requireText(columns.name(USER), user, 64),
                gpus,
                run,
                0,
                "",
                limitMillis(row),
                own);
    }

    /// PBS adds the host from which a job was submitted.
    private String user(CsvRows.Row row) {
        String user = printable(text(row, USER));
        return columns.name(USER).equalsIgnoreCase("Job_Owner") ? user.split("@", 2)[0] : user;
    }

    /// A stray control character in a name is no reason to lose the job's load.
    private static String printable(String name) {
        return CONTROL.matcher(name).replaceAll(" ").strip();
    }

    private String resources(CsvRows.Row row) {
        String list = text(row, RESOURCES);
        if (list.isEmpty() || !Character.isDigit(list.charAt(0))) {
            return list;
        }
        if (!columns.unit(RESOURCES).isEmpty()) {
            return ResourceLists.named(list, columns.unit(RESOURCES));
        }
        notes.add(
                "resource 1001, or else 1002, is taken for GPUs; for another, set resources="
                        + columns.name(RESOURCES)
                        + ":NUMBER in "
                        + JobColumns.REMEDY);
        return ResourceLists.named(list, "1001|1002");
    }

    private int gpus(CsvRows.Row row, String resources, int nodes) {
        long gpus;
        if (columns.wholeNodes()) {
            if (nodes == 0) {
                throw new IllegalArgumentException(
                        "nodes: expected a number from 1, found \"%s\""
                                .formatted(text(row, NODES)));
            }
            gpus = (long) nodes * gpusPerNode;
        } else if (columns.has(GPUS)) {
            gpus = gpuCount(row, GPUS);
            requireWholeJob(row, gpus);
        } else if (columns.has(GPUS_PER_WORKER)) {
            gpus =
                    gpuCount(row, GPUS_PER_WORKER)
                            * (columns.has(WORKERS)
                                    ? row.number(columns.name(WORKERS), 1, JobSpec.MAX_WORKERS)
                                    : Math.max(1, nodes));
        } else {
            gpus = ResourceLists.gpus(resources);
        }
        if (gpus > JobSpec.MAX_WORKERS) {
            throw new IllegalArgumentException(
                    "gpus: expected at most %d, found %d".formatted(JobSpec.MAX_WORKERS, gpus));
        }
        return (int) gpus;
    }

    /// Fewer GPUs than workers cannot be the total of a job.
    private void requireWholeJob(CsvRows.Row row, long gpus) {
        if (columns.has(WORKERS)
                && !columns.isGiven(GPUS)
                && details.optional(row, WORKERS, name -> row.number(name, 0, Integer.MAX_VALUE))
                        .filter(workers -> gpus > 0 && gpus < workers)
                        .isPresent()) {
            throw new TraceException(
                    "%1$s: does %2$s count a whole job or one worker? A job has %3$d beside %4$s in %5$s. Set gpusPerWorker=%2$s or gpus=%2$s in %6$s"
                            .formatted(
                                    file,
                                    columns.name(GPUS),
                                    gpus,
                                    text(row, WORKERS),
                                    columns.name(WORKERS),
                                    JobColumns.REMEDY));
        }
    }

    private long gpuCount(CsvRows.Row row, JobColumn column) {
        if (Cells.isAbsent(text(row, column))) {
            notes.add("jobs without a value in " + columns.name(column) + " have no GPU");
            return 0;
        }
        OptionalInt listed = ResourceLists.gres(text(row, column));
        double gpus =
                listed.isPresent()
                        ? listed.getAsInt()
                        : row.decimal(columns.name(column))
                                / (columns.unit(column).equals("%") ? 100 : 1);
        if (gpus != Math.ceil(gpus)) {
            notes.add(
                    "shares of a GPU are rounded up, which overstates the load; the format plain keeps them");
        }
        return (long) Math.ceil(gpus);
    }

    private OptionalLong runMillis(CsvRows.Row row, long submittedAt) {
        if (!Cells.isAbsent(text(row, DURATION))) {
            return OptionalLong.of(times.span(row, DURATION));
        }
        return happened(row, START, submittedAt) && happened(row, END, submittedAt)
                ? OptionalLong.of(times.time(row, END) - times.time(row, START))
                : OptionalLong.empty();
    }

    private Optional<Long> startedAt(CsvRows.Row row, long submittedAt, long run) {
        Optional<Long> endedAt = optionalTime(row, END, submittedAt);
        return details.optional(row, WAIT, _ -> submittedAt + times.span(row, WAIT))
                .or(() -> optionalTime(row, START, submittedAt))
                .or(() -> endedAt.map(end -> end - run));
    }

    /// Databases write 0 or -1 for a time that has not come.
    private boolean happened(CsvRows.Row row, JobColumn column, long submittedAt) {
        String text = text(row, column);
        return !Cells.isAbsent(text)
                && !text.startsWith("-1")
                && (submittedAt == 0 || times.time(row, column) > 0);
    }

    private Optional<Long> optionalTime(CsvRows.Row row, JobColumn column, long submittedAt) {
        return details.optional(row, column, _ -> times.time(row, column))
                .filter(at -> at > 0 || submittedAt == 0);
    }

    /// {@return the limit; 0 for `UNLIMITED`, `Partition_Limit`, their numbers in Slurm, and
    /// nothing}
    private long limitMillis(CsvRows.Row row) {
        String text = text(row, LIMIT);
        return Cells.isAbsent(text)
                        || Character.isLetter(text.charAt(0))
                        || text.equals("-1")
                        || text.startsWith("429496729")
                ? 0
                : times.span(row, LIMIT);
    }

    private String text(CsvRows.Row row, JobColumn column) {
        return row.text(columns.name(column));
    }
}
