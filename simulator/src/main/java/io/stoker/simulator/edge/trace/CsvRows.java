package io.stoker.simulator.edge.trace;

import de.siegmar.fastcsv.reader.CommentStrategy;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.stoker.simulator.edge.table.Cells;
import io.stoker.simulator.edge.table.DecimalMarks;
import io.stoker.simulator.edge.table.Header;
import io.stoker.simulator.edge.table.TableDetails;
import io.stoker.spec.text.CsvText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/// A table with a header, read row by row; what is wrong with a row is kept with its line.
final class CsvRows {

    /// Beyond these, a broken row is kept as the first one with the same reason.
    private static final int MAX_OWN_MESSAGES = 1_000;

    private final Path file;
    private final Header header;
    private final boolean quotedHeader;
    private final Map<String, Integer> columns = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final BitSet used = new BitSet();
    private final List<BrokenRow> broken = new ArrayList<>();
    private final Map<String, BrokenRow> firstByReason = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();
    private final DecimalMarks marks = new DecimalMarks();
    private int width;

    /// One row, by the names of the header in any letter case.
    final class Row implements TableDetails.Row {
        private final long line;
        private final List<String> fields;

        private Row(long line, List<String> fields) {
            this.line = line;
            this.fields = fields;
        }

        boolean has(String column) {
            return columns.containsKey(column);
        }

        /// {@return the text under `column`, empty when the file has no such column}
        @Override
        public String text(String column) {
            Integer place = columns.get(column);
            if (place == null) {
                return "";
            }
            used.set(place);
            String text = fields.get(place).strip();
            if (header.separator() == ' ' && text.endsWith("+") && !column.equals("State")) {
                throw new IllegalArgumentException(
                        "%s: expected the whole value, as `sacct --parsable2` prints it, found \"%s\""
                                .formatted(column, text));
            }
            return CsvText.unguard(text);
        }

        /// {@return a whole number from `least` to `most`}
        @Override
        public long number(String column, long least, long most) {
            return exact(column)
                    .filter(value -> value.scale() <= 0 || value.stripTrailingZeros().scale() <= 0)
                    .filter(value ->
                            value.compareTo(BigDecimal.valueOf(least)) >= 0
                                    && value.compareTo(BigDecimal.valueOf(most)) <= 0)
                    .orElseThrow(() ->
                            new IllegalArgumentException(
                                    "%s: expected a whole number from %d to %d, found \"%s\""
                                            .formatted(column, least, most, text(column))))
                    .longValue();
        }

        /// {@return a number of at least 0}
        double decimal(String column) {
            return exact(column)
                    .map(BigDecimal::doubleValue)
                    .filter(value -> value >= 0 && value <= 1e12)
                    .orElseThrow(() ->
                            new IllegalArgumentException(
                                    "%s: expected a number of 0 or more, found \"%s\""
                                            .formatted(column, text(column))));
        }

        @Override
        public Optional<BigDecimal> exact(String column) {
            String text = text(column);
            Optional<BigDecimal> number = Cells.number(text, header.separator() == ';');
            if (number.isPresent()) {
                marks.add(line, column, text);
            }
            return number;
        }

        /// {@return a time, epoch milliseconds}
        long time(String column) {
            return Cells.time(column, text(column));
        }
    }

    /// @param required columns without which the file is not of this kind
    CsvRows(Path file, List<String> required) {
        this(file, required, TraceInput.head(file));
    }

    private CsvRows(Path file, List<String> required, List<String> head) {
        this(
                file,
                head,
                Header.candidates(head).stream()
                        .min(Comparator.comparingInt(one -> one.missing(required).size()))
                        .orElseThrow(() ->
                                new TraceException(
                                        "%s: expected a header with %s, found an empty file"
                                                .formatted(file, String.join(",", required)))));
        if (!header.missing(required).isEmpty()) {
            throw new TraceException(
                    "%s: expected a column %s in the header, found %s"
                            .formatted(
                                    file,
                                    String.join(", ", header.missing(required)),
                                    String.join(",", header.names())));
        }
    }

    /// @param head the file's first lines
    CsvRows(Path file, List<String> head, Header header) {
        this.file = file;
        this.header = header;
        quotedHeader = header.line() >= 0 && head.get(header.line()).startsWith("\"");
        for (int i = 0; i < header.names().size(); i++) {
            String name = header.names().get(i);
            if (!name.isEmpty()) {
                columns.putIfAbsent(name, i);
                width = i + 1;
            }
        }
        for (int i = 0; i < header.line(); i++) {
            if (!head.get(i).matches("#.*|[\\s,;|]*|sep=.")) {
                notes.add("line %d, above the header, is not used".formatted(i + 1));
            }
        }
    }

    /// Reads a whole file.
    ///
    /// @param parse makes a row; throws IllegalArgumentException for one that is wrong
    static <T> TraceRead<T> read(Path file, List<String> required, Function<Row, T> parse) {
        List<T> rows = new ArrayList<>();
        return new CsvRows(file, required).scan(row -> rows.add(parse.apply(row))).result(rows);
    }

    /// Hands over each row and keeps none.
    CsvRows scan(Consumer<Row> each) {
        try (BufferedReader text = TraceInput.open(file)) {
            int above = header.line() + (header.ends().isEmpty() ? 1 : 2);
            for (int i = 0; i < above; i++) {
                text.readLine();
            }
            if (header.ends().isEmpty()) {
                separated(text, above, each);
            } else {
                long number = above;
                for (String line = text.readLine(); line != null; line = text.readLine()) {
                    take(++number, header.split(line), each);
                }
            }
        } catch (UncheckedIOException wrapped) {
            // The parser's own message names the record, but not the reason.
            throw new TraceException(
                    "%s cannot be read: %s"
                            .formatted(
                                    file,
                                    Objects.requireNonNullElse(wrapped.getCause(), wrapped)
                                            .getMessage()),
                    wrapped);
        } catch (IOException unreadable) {
            throw new TraceException(
                    "%s cannot be read: %s".formatted(file, unreadable.getMessage()), unreadable);
        } catch (CsvParseException malformed) {
            throw new TraceException(
                    "%s is not CSV: %s".formatted(file, malformed.getMessage()), malformed);
        }
        if (marks.conflict().orElse(null) instanceof String conflict) {
            throw new TraceException(file + ":" + conflict);
        }
        return this;
    }

    private void separated(BufferedReader text, int above, Consumer<Row> each) {
        // sacct quotes nothing, and a job's name may begin with a quote.
        boolean sacct = header.separator() == '|' && columns.containsKey("Submit");
        char quote = sacct && !quotedHeader ? '\u0001' : '"';
        for (CsvRecord record :
                CsvReader.builder()
                        .fieldSeparator(header.separator())
                        .quoteCharacter(quote)
                        .commentStrategy(CommentStrategy.READ)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .ofCsvRecord(text)) {
            List<String> fields =
                    record.isComment()
                            ? header.split("#" + record.getField(0))
                            : record.getFields();
            // A line that begins with # and has all its fields is a row.
            if (!record.isComment() || width > 2 && fields.size() >= width) {
                take(above + record.getStartingLineNumber(), fields, each);
            }
        }
    }

    private void take(long line, List<String> fields, Consumer<Row> each) {
        int filled = fields.size();
        while (filled > 0 && fields.get(filled - 1).isBlank()) {
            filled--;
        }
        // Files that were joined repeat their header.
        if (filled == 0 || fields.equals(header.names())) {
            return;
        }
        if (fields.size() < width || filled > width) {
            leaveOut(line, "expected %d fields, found %d".formatted(width, fields.size()));
            return;
        }
        try {
            each.accept(new Row(line, fields));
        } catch (IllegalArgumentException wrong) {
            leaveOut(line, String.valueOf(wrong.getMessage()));
        }
    }

    private void leaveOut(long line, String message) {
        var row = new BrokenRow(line, message);
        BrokenRow first = firstByReason.computeIfAbsent(message.split(", found ", 2)[0], _ -> row);
        broken.add(broken.size() < MAX_OWN_MESSAGES ? row : first);
    }

    /// Notes the columns that no row has read. Published formats have many by design, so only
    /// tables that users write ask for this.
    CsvRows namingUnused() {
        List<String> unused =
                IntStream.range(0, width)
                        .filter(place -> !used.get(place))
                        .mapToObj(header.names()::get)
                        .filter(name -> !name.isEmpty())
                        .toList();
        if (!unused.isEmpty()) {
            notes.add("columns that are not used: " + String.join(", ", unused));
        }
        return this;
    }

    void note(String text) {
        notes.add(text);
    }

    <T> TraceRead<T> result(List<T> rows) {
        return new TraceRead<>(String.valueOf(file.getFileName()), rows, broken, 0, notes);
    }
}
