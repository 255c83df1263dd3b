package io.stoker.simulator.edge.table;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Where a table's header is and how its lines are split.
///
/// @param line its index among the file's lines
/// @param separator a space for columns of fixed width
/// @param ends where each column of fixed width ends; else empty
public record Header(int line, char separator, List<String> names, List<Integer> ends) {

    /// The header must be among so many first lines.
    public static final int MAX_LINES = 200;

    private static final String SEPARATORS = ",;\t|";

    /// {@return each way in which one of a file's first lines could be its header, in order}
    public static List<Header> candidates(List<String> lines) {
        List<Header> all = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (i + 1 < lines.size() && lines.get(i + 1).strip().matches("-[- ]* -+")) {
                List<Integer> ends =
                        Pattern.compile("-+")
                                .matcher(lines.get(i + 1))
                                .results()
                                .map(dashes -> dashes.end())
                                .toList();
                all.add(new Header(i, ' ', new Header(i, ' ', List.of(), ends).split(line), ends));
            }
            for (char separator : SEPARATORS.toCharArray()) {
                all.add(
                        new Header(
                                i,
                                separator,
                                new Header(i, separator, List.of(), List.of()).split(line),
                                List.of()));
            }
        }
        return all;
    }

    /// {@return the fields of one line}
    public List<String> split(String text) {
        if (ends.isEmpty()) {
            return separated(text).stream()
                    .map(field -> field.strip().replaceAll("^\"|\"$", "").strip())
                    .toList();
        }
        // Some published dumps keep the header of fixed width above rows with tabs.
        if (text.indexOf('\t') >= 0) {
            return Stream.of(text.split("\t", -1)).map(String::strip).toList();
        }
        List<String> fields = new ArrayList<>();
        int from = 0;
        for (int end : ends) {
            int to = Math.min(end, text.length());
            fields.add(text.substring(from, to).strip());
            from = to;
        }
        return fields;
    }

    private List<String> separated(String text) {
        List<String> fields = new ArrayList<>();
        for (int from = 0; from <= text.length(); ) {
            int closed = text.startsWith("\"", from) ? text.indexOf('"', from + 1) : from;
            int next = text.indexOf(separator, Math.max(from, closed));
            int to = next < 0 ? text.length() : next;
            fields.add(text.substring(from, to));
            from = to + 1;
        }
        return fields;
    }

    /// {@return the columns that it lacks; each may have several names, as in `JobID/JobIDRaw`}
    public List<String> missing(List<String> columns) {
        return columns.stream()
                .filter(column ->
                        Stream.of(column.split("/"))
                                .noneMatch(name -> names.stream().anyMatch(name::equalsIgnoreCase)))
                .toList();
    }
}
