package io.stoker.simulator.edge.load;

import io.stoker.simulator.edge.table.Cells;
import io.stoker.simulator.edge.table.Header;
import io.stoker.simulator.edge.trace.LineRows;
import io.stoker.simulator.edge.trace.TraceRead;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A table whose first column is a time and whose second is a value, with or without a header.
final class SeriesRows {

    /// @param value NaN where nothing was measured
    /// @param text the value as it is written
    record Point(long at, double value, String text) {}

    private final Header layout;
    private final boolean hasHeader;

    /// Whether all times so far are between a spreadsheet's numbers for the years 2009 and 2050.
    private boolean dayNumbers = true;

    /// Among several separators the comma is last, since it may be a decimal comma.
    private SeriesRows(String first) {
        layout =
                Header.candidates(List.of(first)).stream()
                        .filter(one -> one.names().size() > 1)
                        .min(Comparator.comparing(one -> one.separator() == ','))
                        .orElse(new Header(0, ',', List.of("", ""), List.of()));
        hasHeader = !first.matches("\"?[\\d.].*");
    }

    static <T> TraceRead<T> read(Path file, Function<Point, T> parse) {
        String first = LineRows.first(file, "#");
        var series = new SeriesRows(first);
        TraceRead<Optional<T>> lines =
                LineRows.read(
                        file,
                        "#",
                        line ->
                                series.hasHeader && line.equals(first)
                                        ? Optional.empty()
                                        : Optional.of(parse.apply(series.point(line))));
        var notes = new ArrayList<String>();
        if (series.layout.names().stream().skip(2).anyMatch(name -> !name.isEmpty())) {
            notes.add("columns after the second are not used");
        }
        if (series.dayNumbers) {
            notes.add(
                    "times are read as seconds, but look like a spreadsheet's day numbers; if they are, export them as dates");
        }
        return new TraceRead<>(
                lines.source(),
                lines.rows().stream().flatMap(Optional::stream).toList(),
                lines.broken(),
                0,
                notes);
    }

    private Point point(String line) {
        List<String> cells = layout.split(line);
        if (cells.size() != layout.names().size()) {
            throw new IllegalArgumentException(
                    "expected %d fields, a time and requests a second, found %d"
                            .formatted(layout.names().size(), cells.size()));
        }
        String text = cells.get(1);
        return new Point(
                time(cells.getFirst()),
                text.matches("(?i)|nan|na|null")
                        ? Double.NaN
                        : number(text)
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "value: expected requests a second from 0 to 1e9, found \"%s\""
                                                        .formatted(text))),
                text);
    }

    private long time(String text) {
        double number = number(text).orElse(-1.0);
        dayNumbers &= number >= 40_000 && number < 55_000;
        if (number < 0 || number >= 1e14) {
            return Cells.time("time", text);
        }
        return Math.round(number >= 1e11 ? number : number * 1_000);
    }

    private Optional<Double> number(String text) {
        return Cells.number(text, layout.separator() == ';').map(BigDecimal::doubleValue);
    }
}
