package io.stoker.server.api.log;

import io.stoker.server.port.WorkerLines;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lines of several workers in the order in which they were written. Where a worker has more than
/// was read of it, nothing is shown yet that was written after what was read: it may come later.
///
/// @param lines the lines, oldest first; at the same time by rank
/// @param next where reading goes on, by rank
/// @param dueAt for each rank that has more to read, a time before which none of that was written
record MergedLines(
        List<RankLine> lines, SortedMap<Integer, Long> next, SortedMap<Integer, Long> dueAt) {

    /// {@return whether there is more to read at once}
    boolean more() {
        return !dueAt.isEmpty();
    }

    /// A line and who wrote it.
    record RankLine(int rank, WorkerLines.Line line) {}

    /// {@return the lines of all ranks together}
    ///
    /// @param read what was read of each rank
    static MergedLines of(SortedMap<Integer, WorkerLines> read) {
        long until =
                read.values().stream()
                        .filter(WorkerLines::more)
                        .mapToLong(WorkerLines::reachedAt)
                        .min()
                        .orElse(Long.MAX_VALUE);
        List<RankLine> lines = new ArrayList<>();
        SortedMap<Integer, Long> next = new TreeMap<>();
        SortedMap<Integer, Long> dueAt = new TreeMap<>();
        for (var one : read.entrySet()) {
            int rank = one.getKey();
            next.put(rank, one.getValue().nextOffset());
            if (one.getValue().more()) {
                dueAt.put(rank, one.getValue().reachedAt());
            }
            for (WorkerLines.Line line : one.getValue().lines()) {
                if (line.at() > until) {
                    next.put(rank, line.offset());
                    dueAt.put(rank, line.at());
                    break;
                }
                lines.add(new RankLine(rank, line));
            }
        }
        // Stable: lines of one worker keep their order.
        lines.sort(Comparator.comparingLong((RankLine one) -> one.line().at()));
        return new MergedLines(lines, next, dueAt);
    }
}
