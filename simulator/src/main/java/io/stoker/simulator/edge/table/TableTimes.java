package io.stoker.simulator.edge.table;

import io.stoker.spec.document.Quantities;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Reads the times and spans of one job table, in milliseconds.
public final class TableTimes {
    /// As seconds since 1970, this would be after the year 5000.
    private static final double MIN_EPOCH_MILLIS = 1e11;

    private static final double MAX_MILLIS = 1e14;
    private static final int SPREADSHEET_DAY_OF_1970 = 25_569;
    private static final Pattern SPREADSHEET_DAY = Pattern.compile("4\\d{4}[.,]\\d{5,}");

    /// LSF prints a limit in minutes, with the host for whose speed it holds.
    private static final Pattern LSF_LIMIT = Pattern.compile("^(\\d+\\.\\d)/\\S+");

    private final JobColumns columns;
    private final Consumer<String> notes;
    private final Function<String, RuntimeException> refusal;
    private boolean countsMillis;

    /// @param refusal makes the error for a question about the whole table; a single wrong value
    ///   throws IllegalArgumentException
    public TableTimes(
            JobColumns columns,
            Consumer<String> notes,
            Function<String, RuntimeException> refusal) {
        this.columns = columns;
        this.notes = notes;
        this.refusal = refusal;
    }

    /// Refuses a table whose numbers could be a spreadsheet's days as well as seconds.
    public void requireUnit(List<String> head) {
        JobColumn first = columns.has(JobColumn.SUBMIT) ? JobColumn.SUBMIT : JobColumn.START;
        List<String> times = columns.times(head).filter(text -> !Cells.isAbsent(text)).toList();
        if (columns.unit(first).isEmpty()
                && times.stream().allMatch(text -> text.matches("4\\d{4}([.,]\\d+)?"))
                && times.stream().anyMatch(SPREADSHEET_DAY.asMatchPredicate())) {
            throw question(
                    first,
                    times.getFirst(),
                    "in seconds (s) or a spreadsheet's date (serial)",
                    "serial");
        }
    }

    public long time(TableDetails.Row row, JobColumn column) {
        String text = row.text(columns.name(column));
        String unit = columns.unit(column);
        Optional<BigDecimal> number = row.exact(columns.name(column));
        if (number.isEmpty() || unit.isEmpty() && Dates.isInDigits(text)) {
            return date(column, text);
        }
        double value = number.get().doubleValue();
        if (unit.equals(JobColumns.SERIAL) && value > 0) {
            return millis(
                    column, text, Math.rint((value - SPREADSHEET_DAY_OF_1970) * 86_400), 1_000);
        }
        boolean large = value >= MIN_EPOCH_MILLIS;
        countsMillis |= large || columns.unitMillis(column).orElse(0) == 1;
        return millis(column, text, value, large ? 1 : 1_000);
    }

    private long date(JobColumn column, String text) {
        String date = Dates.yearFirst(text, columns.unit(column));
        if (Dates.needsOrder(date)) {
            throw question(column, text, "day first (dmy) or month first (mdy)", "dmy");
        }
        try {
            return Cells.time(columns.name(column), date);
        } catch (IllegalArgumentException wrong) {
            String remedy =
                    columns.isSacct()
                            ? "; run sacct with SLURM_TIME_FORMAT=standard"
                            : Dates.lacksYear(text)
                                    ? "; export it with the year, in LSF with LSB_DISPLAY_YEAR=Y in lsf.conf"
                                    : "";
            throw new IllegalArgumentException(
                    Cells.notATime(columns.name(column), text).getMessage() + remedy, wrong);
        }
    }

    public long span(TableDetails.Row row, JobColumn column) {
        String name = columns.name(column);
        String text = row.text(name);
        if (text.contains(":")) {
            return Cells.spanMillis(name, text);
        }
        double value = row.exact(name).map(BigDecimal::doubleValue).orElse(-1.0);
        if (value < 0 && Cells.mayBeThousands(text)) {
            throw refusal.apply(
                    "%s: the comma in \"%s\" could separate thousands or decimals; save the table without thousands separators and with decimal points"
                            .formatted(name, text));
        }
        if (value < 0) {
            return Quantities.durationMillis(
                            LSF_LIMIT.matcher(text).replaceFirst("$1min").replace("(s)", "s"))
                    .orElseGet(() -> Cells.spanMillis(name, text));
        }
        // Limits are as often minutes as seconds.
        if (value > 0
                && columns.unit(column).isEmpty()
                && (column == JobColumn.LIMIT || countsMillis)) {
            throw question(column, text, "in ms, s, min or h", "s");
        }
        return millis(column, text, value, 1_000);
    }

    private RuntimeException question(
            JobColumn column, String text, String choices, String example) {
        String name = columns.name(column);
        return refusal.apply(
                "%s: is %s %s? Say so in %s, such as %s=%s:%s"
                        .formatted(
                                name,
                                text,
                                choices,
                                JobColumns.REMEDY,
                                column.key(),
                                name,
                                example));
    }

    private long millis(JobColumn column, String text, double value, long usualUnit) {
        double millis = value * columns.unitMillis(column).orElse(usualUnit);
        if (millis < 0 || millis > MAX_MILLIS) {
            throw new IllegalArgumentException(
                    "%s: expected a time from 0 in ms, s, min or h, found \"%s\""
                            .formatted(columns.name(column), text));
        }
        if (value > 0 && columns.unit(column).isEmpty()) {
            notes.accept(
                    "times without a unit are taken for "
                            + (usualUnit == 1 ? "milliseconds" : "seconds")
                            + "; for another unit, write COLUMN:min or the like in "
                            + JobColumns.REMEDY);
        }
        return Math.round(millis);
    }
}
