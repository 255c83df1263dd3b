package io.stoker.server.history;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A time for which the history may lack jobs and usage.
///
/// @param fromAt 0 for all time before the history began
public record Gap(long fromAt, long untilAt) {

    /// {@return a sentence about gaps; empty for none}
    public static Optional<String> describe(List<Gap> gaps) {
        return gaps.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the history has a gap: jobs and usage may be missing "
                                + gaps.stream()
                                        .limit(5)
                                        .map(Gap::text)
                                        .collect(Collectors.joining(" and "))
                                + (gaps.size() > 5
                                        ? ", and at %d later times".formatted(gaps.size() - 5)
                                        : ""));
    }

    private String text() {
        String until = Instant.ofEpochSecond(Math.ceilDiv(untilAt, 1_000)).toString();
        return fromAt == 0
                ? "before " + until
                : "from " + Instant.ofEpochSecond(fromAt / 1_000) + " to " + until;
    }
}
