package io.stoker.server.api.log;

import io.stoker.server.http.Problem;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/// Where a page of lines has ended: `RANK-OFFSET` or `RANK-OFFSET-TIME` for each rank, joined by
/// `_`.
///
/// @param dueAt as in [MergedLines]
record LineCursor(SortedMap<Integer, Long> offsets, Map<Integer, Long> dueAt) {

    static LineCursor read(String text) {
        var cursor = new LineCursor(new TreeMap<>(), new TreeMap<>());
        for (String one : text.isEmpty() ? new String[0] : text.split("_")) {
            if (!one.matches("\\d{1,6}(-\\d{1,18}){1,2}")) {
                throw Problem.parameter(
                        "cursor", "expected the cursor of an earlier answer, found " + text);
            }
            String[] numbers = one.split("-");
            int rank = Integer.parseInt(numbers[0]);
            cursor.offsets.put(rank, Long.parseLong(numbers[1]));
            if (numbers.length > 2) {
                cursor.dueAt.put(rank, Long.parseLong(numbers[2]));
            }
        }
        return cursor;
    }

    String text() {
        var text = new StringJoiner("_");
        offsets.forEach((rank, offset) ->
                text.add(
                        rank
                                + "-"
                                + offset
                                + (dueAt.get(rank) instanceof Long at && at > 0 ? "-" + at : "")));
        return text.toString();
    }
}
