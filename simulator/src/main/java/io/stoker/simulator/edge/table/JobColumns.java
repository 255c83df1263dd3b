package io.stoker.simulator.edge.table;

import static io.stoker.simulator.edge.table.JobColumn.DURATION;
import static io.stoker.simulator.edge.table.JobColumn.ELIGIBLE;
import static io.stoker.simulator.edge.table.JobColumn.END;
import static io.stoker.simulator.edge.table.JobColumn.GPUS;
import static io.stoker.simulator.edge.table.JobColumn.GPUS_PER_WORKER;
import static io.stoker.simulator.edge.table.JobColumn.LIMIT;
import static io.stoker.simulator.edge.table.JobColumn.NODES;
import static io.stoker.simulator.edge.table.JobColumn.PARTITION;
import static io.stoker.simulator.edge.table.JobColumn.RESOURCES;
import static io.stoker.simulator.edge.table.JobColumn.START;
import static io.stoker.simulator.edge.table.JobColumn.SUBMIT;
import static io.stoker.simulator.edge.table.JobColumn.WAIT;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which column of one job table means what, and in which unit.
public final class JobColumns {
    /// How a user corrects the choice.
    public static final String REMEDY = "workload.columns (--columns for `stoker trace`)";

    /// In place of a column's name: the table has no such column.
    public static final String NONE = "none";

    /// The unit of dates that a spreadsheet saved as numbers.
    static final String SERIAL = "serial";

    private static final String UNITS = "ms|millis|s|secs?|seconds|m|mins?|minutes|h|hours";

    private final Header header;
    private final Map<String, String> given;
    private final Map<JobColumn, String> names = new EnumMap<>(JobColumn.class);
    private final Map<JobColumn, String> units = new EnumMap<>(JobColumn.class);

    private JobColumns(Header header, Map<String, String> given) {
        this.header = header;
        this.given = given;
        for (JobColumn column : JobColumn.values()) {
            if (given.get(column.key()) instanceof String choice) {
                take(column, choice);
            } else {
                find(column);
            }
        }
    }

    /// {@return the columns of the line that is most like a header of jobs}
    ///
    /// @param head a file's first lines
    /// @param given `COLUMN`, `COLUMN:UNIT` or `none`, by [JobColumn#key]
    public static Optional<JobColumns> of(List<String> head, Map<String, String> given) {
        return Header.candidates(head).stream()
                .map(header -> new JobColumns(header, given))
                .max(Comparator.comparingInt(one -> one.names.size()))
                .map(one -> one.settled(head));
    }

    private void take(JobColumn column, String choice) {
        String[] parts = choice.split("\\s*:\\s*", 2);
        header.names().stream()
                .filter(parts[0]::equalsIgnoreCase)
                .findFirst()
                .ifPresent(name -> names.put(column, name));
        String suffix = parts[0].toLowerCase(Locale.ROOT).replaceAll(".*[_ (]|\\)", "");
        if (parts.length == 2) {
            units.put(column, parts[1]);
        } else if (column.isTime() && suffix.matches(UNITS)) {
            units.put(column, suffix);
        }
    }

    private void find(JobColumn column) {
        List<String> plain = header.names().stream().map(JobColumns::plain).toList();
        for (String usual : column.names()) {
            for (int i = 0; i < plain.size(); i++) {
                String name = plain.get(i);
                String unit = name.startsWith(usual) ? name.substring(usual.length()) : "";
                if (name.equals(usual)
                        || column.isTime() && !unit.isEmpty() && unit.matches(UNITS)) {
                    names.put(column, header.names().get(i));
                    units.put(column, unit);
                    return;
                }
            }
        }
    }

    private static String plain(String name) {
        var letters = new StringBuilder();
        name.toLowerCase(Locale.ROOT)
                .chars()
                .filter(Character::isLetterOrDigit)
                .forEach(letters::appendCodePoint);
        return letters.toString();
    }

    /// Decides between columns that say the same, and adds the units that a name implies.
    private JobColumns settled(List<String> head) {
        // Some published durations include the wait. Slurm's leave out suspensions, so they are
        // better.
        dropIf(
                DURATION,
                has(START)
                        && has(END)
                        && !name(DURATION).matches("Elapsed|ELAPSED|(?i)elapsedraw")
                        && !all(head, DURATION, ".*:.*|.* second\\(s\\)"));
        // Beside PBS's qtime or ctime, etime is when a job became eligible. Elsewhere it may be the
        // end.
        dropIf(ELIGIBLE, is(ELIGIBLE, "etime") && !is(SUBMIT, "[qc]time"));
        // LSF counts the GPUs of one host.
        if (is(NODES, "nexechost") && is(GPUS, "gpunum") && !given.containsKey(GPUS.key())) {
            names.putIfAbsent(GPUS_PER_WORKER, name(GPUS));
            names.remove(GPUS);
        }
        dropIf(WAIT, has(START) && has(SUBMIT));
        // In the tables of Helios and Acme, `queue` is the wait.
        dropIf(PARTITION, is(PARTITION, "queue") && all(head, PARTITION, "[-\\d.,]*"));
        dropIf(GPUS, is(RESOURCES, "(alloc|req)tres") || given.containsKey(GPUS_PER_WORKER.key()));
        dropIf(GPUS_PER_WORKER, has(GPUS) || has(RESOURCES));
        unitIf(DURATION, is(DURATION, "elapsedraw"), "s");
        unitIf(LIMIT, is(LIMIT, "timelimitr(aw)?|runtimelimit") || is(SUBMIT, "timesubmit"), "min");
        unitIf(GPUS_PER_WORKER, is(GPUS_PER_WORKER, "plangpu"), "%");
        shareTimeUnit(head);
        return this;
    }

    /// A table writes all its instants alike, so one answer or one clear date settles them all.
    private void shareTimeUnit(List<String> head) {
        List<String> orders =
                times(head).flatMap(text -> Dates.order(text).stream()).distinct().toList();
        String unit =
                instants()
                        .map(this::unit)
                        .filter(one -> !one.isEmpty())
                        .findFirst()
                        .orElse(orders.size() == 1 ? orders.getFirst() : "");
        instants().forEach(column -> unitIf(column, true, unit));
    }

    private Stream<JobColumn> instants() {
        return names.keySet().stream().filter(JobColumn::isInstant);
    }

    Stream<String> times(List<String> head) {
        return instants().flatMap(column -> cells(head, column));
    }

    /// {@return whether it has the column, and all its values among these lines match}
    public boolean all(List<String> head, JobColumn column, String pattern) {
        return has(column) && cells(head, column).allMatch(text -> text.matches(pattern));
    }

    private Stream<String> cells(List<String> head, JobColumn column) {
        return head.stream()
                .skip(header.line() + 1L)
                .map(header::split)
                .filter(cells ->
                        cells.size() == header.names().size() && !cells.equals(header.names()))
                .map(cells -> cells.get(header.names().indexOf(name(column))));
    }

    /// {@return whether the header has the names of Slurm's `sacct`}
    public boolean isSacct() {
        return header.missing(List.of("JobID/JobIDRaw", "Submit/Start/Elapsed/ElapsedRaw/State"))
                .isEmpty();
    }

    private boolean is(JobColumn column, String pattern) {
        return plain(name(column)).matches(pattern);
    }

    private void dropIf(JobColumn column, boolean needless) {
        if (needless && !given.containsKey(column.key())) {
            names.remove(column);
        }
    }

    private void unitIf(JobColumn column, boolean implied, String unit) {
        if (implied && unit(column).isEmpty()) {
            units.put(column, unit);
        }
    }

    public Header header() {
        return header;
    }

    public boolean has(JobColumn column) {
        return names.containsKey(column);
    }

    /// {@return whether the user chose it}
    public boolean isGiven(JobColumn column) {
        return given.containsKey(column.key());
    }

    /// {@return its name in the header; empty for none}
    public String name(JobColumn column) {
        return names.getOrDefault(column, "");
    }

    /// {@return the unit of its numbers; empty when nothing says}
    public String unit(JobColumn column) {
        return units.getOrDefault(column, "");
    }

    /// {@return the milliseconds in the unit of a column of times, where it is known}
    public OptionalLong unitMillis(JobColumn column) {
        return switch (unit(column)) {
            case "", SERIAL, "dmy", "mdy" -> OptionalLong.empty();
            case "ms", "millis" -> OptionalLong.of(1);
            case "h", "hours" -> OptionalLong.of(3_600_000);
            default -> OptionalLong.of(unit(column).startsWith("m") ? 60_000 : 1_000);
        };
    }

    /// {@return whether jobs get whole nodes, because nothing counts their GPUs}
    public boolean wholeNodes() {
        return !has(GPUS_PER_WORKER)
                && (NONE.equals(given.get(GPUS.key())) || !has(GPUS) && !has(RESOURCES));
    }

    /// {@return why jobs cannot be read with these columns}
    public Optional<String> problem() {
        for (var choice : given.entrySet()) {
            int index = JobColumn.keys().indexOf(choice.getKey());
            if (index < 0) {
                return Optional.of(
                        "columns: expected one of %s, found %s"
                                .formatted(String.join(", ", JobColumn.keys()), choice.getKey()));
            }
            if (!choice.getValue().equals(NONE) && !isUsable(JobColumn.values()[index])) {
                return Optional.of(
                        "columns.%s: expected one of %s or none, for a time perhaps with :ms, :s, :min, :h, :dmy, :mdy or :serial, found \"%s\""
                                .formatted(
                                        choice.getKey(),
                                        String.join(", ", header.names()),
                                        choice.getValue()));
            }
        }
        List<String> missing = new ArrayList<>();
        if (!has(SUBMIT) && !has(START)) {
            missing.add("submit");
        }
        if (!has(DURATION) && !(has(START) && has(END))) {
            missing.add("duration (or start and end)");
        }
        if (Stream.of(GPUS, GPUS_PER_WORKER, RESOURCES, NODES).noneMatch(this::has)) {
            missing.add("gpus (or nodes, or AllocTRES)");
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "a table of jobs needs a header with a column for %s; add it, or name it in %s"
                                .formatted(String.join(" and for ", missing), REMEDY));
    }

    private boolean isUsable(JobColumn column) {
        String allowed =
                switch (column) {
                    case GPUS, GPUS_PER_WORKER -> "%";
                    case RESOURCES -> "\\d+";
                    case SUBMIT, ELIGIBLE, START, END ->
                            String.join("|", UNITS, SERIAL, Dates.ORDERS);
                    default -> column.isTime() ? UNITS : "";
                };
        return has(column) && unit(column).matches("|" + allowed);
    }

    /// {@return the choice, as a user would write it}
    public String text() {
        return names.keySet().stream()
                .map(column ->
                        column.key()
                                + "="
                                + name(column)
                                + (unit(column).isEmpty() ? "" : ":" + unit(column)))
                .collect(Collectors.joining(", "));
    }
}
