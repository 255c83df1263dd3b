package io.stoker.server.api.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Ranks as people name them, such as `0-7,12`.
record RankSet(List<Range> ranges) {

    /// Ranks from one to another, both included.
    record Range(int first, int last) {}

    /// {@return the ranks; empty when the text names none}
    static Optional<RankSet> read(String text) {
        List<Range> ranges = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            if (!part.matches("\\d{1,6}(-\\d{1,6})?")) {
                return Optional.empty();
            }
            String[] ends = part.split("-");
            Range range =
                    new Range(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]));
            if (range.last() < range.first()) {
                return Optional.empty();
            }
            ranges.add(range);
        }
        return Optional.of(new RankSet(ranges));
    }

    boolean has(int rank) {
        return ranges.stream().anyMatch(range -> rank >= range.first() && rank <= range.last());
    }
}
