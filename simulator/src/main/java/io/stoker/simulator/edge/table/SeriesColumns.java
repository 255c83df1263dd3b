package io.stoker.simulator.edge.table;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Which columns of a table are a series' time and value. They have no fixed names, and the table
/// may have no header.
///
/// @param header without one, names such as `column 1`, at the line before the first row
public record SeriesColumns(Header header, String time, String value) {

    private static final Pattern TIME =
            Pattern.compile("(?i)(t|ts|days?|seconds)([_ ].*)?|(time|date).*|.*[_ ]time");
    private static final Pattern VALUE = Pattern.compile("(?i).*(rate|request|rps|qps|value).*");
    private static final Pattern DATE = Pattern.compile("\\d{1,4}[-/.]\\d\\d?[-/.]\\d.*");

    /// {@return the columns, if these first lines of a file have a row with a time and a value}
    public static Optional<SeriesColumns> of(List<String> lines) {
        List<Header> all = Header.candidates(lines);
        // Among several separators the comma is last, since it may be a decimal comma.
        return all.stream()
                .filter(one -> one.names().stream().filter(SeriesColumns::isData).count() > 1)
                .min(
                        Comparator.comparingInt(Header::line)
                                .thenComparing(one -> one.separator() == ','))
                .map(row -> of(headerOf(row, all), row.names()));
    }

    private static Header headerOf(Header row, List<Header> all) {
        List<Header> above =
                all.stream()
                        .filter(one -> one.line() < row.line())
                        .filter(one -> one.separator() == row.separator())
                        .toList();
        return above.reversed().stream()
                .filter(one -> one.names().stream().noneMatch(SeriesColumns::isData))
                .filter(one -> one.names().stream().filter(name -> !name.isEmpty()).count() > 1)
                .findFirst()
                .orElseGet(() ->
                        new Header(
                                (above.isEmpty() ? row : above.getFirst()).line() - 1,
                                row.separator(),
                                IntStream.range(0, row.names().size())
                                        .mapToObj(i ->
                                                row.names().get(i).isEmpty()
                                                        ? ""
                                                        : "column " + (i + 1))
                                        .toList(),
                                List.of()));
    }

    private static SeriesColumns of(Header header, List<String> row) {
        List<String> names = header.names();
        IntPredicate data = i -> i < row.size() && isData(row.get(i));
        int time =
                first(names, i -> data.test(i) && DATE.matcher(row.get(i)).matches())
                        .orElse(
                                first(names, i -> TIME.matcher(names.get(i)).matches())
                                        .orElse(first(names, data).orElse(0)));
        IntPredicate other = data.and(i -> i != time);
        int value =
                first(names, other.and(i -> VALUE.matcher(names.get(i)).matches()))
                        .orElse(first(names, other).orElse(time == 0 ? 1 : 0));
        return new SeriesColumns(header, names.get(time), names.get(value));
    }

    private static OptionalInt first(List<String> names, IntPredicate wanted) {
        return IntStream.range(0, names.size())
                .filter(i -> !names.get(i).isEmpty())
                .filter(wanted)
                .findFirst();
    }

    private static boolean isData(String cell) {
        return Cells.number(cell, true).isPresent() || DATE.matcher(cell).matches();
    }

    /// {@return whether these times are a spreadsheet's day numbers, and not seconds}
    ///
    /// @throws IllegalArgumentException when they could be either
    public boolean countsDays(double[] times) {
        double[] sorted = Arrays.stream(times).sorted().toArray();
        // A spreadsheet's numbers for the years 2009 to 2050.
        if (sorted.length < 2
                || sorted[0] < 40_000
                || sorted[sorted.length - 1] >= 55_000
                || time.matches("(?i).*sec.*|.*[_ (]s\\)?")) {
            return false;
        }
        double step = (sorted[sorted.length - 1] - sorted[0]) / (sorted.length - 1);
        if (step < 1 || time.matches("(?i)(day|date).*")) {
            return true;
        }
        if (step <= 7) {
            throw new IllegalArgumentException(
                    "%s: expected seconds or a spreadsheet's day numbers, found %.0f, which could be either; name the column t_seconds or day"
                            .formatted(time, sorted[0]));
        }
        return false;
    }
}
