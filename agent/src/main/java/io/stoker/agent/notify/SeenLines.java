package io.stoker.agent.notify;

import io.stoker.model.edge.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// When the lease guard saw a worker's checkpoint reports. The notify file has only the time of its
/// last line. `notify.seen` has lines `OFFSET:REPORT`, and after each batch the epoch milliseconds.
final class SeenLines {
    private static final int MAX_BYTES = 4 << 20;

    private final Map<String, Long> seenAt = new HashMap<>();

    SeenLines(Path notifications) {
        try {
            String text =
                    SmallFile.regularText(notifications.resolveSibling("notify.seen"), MAX_BYTES);
            long at = 0;
            for (String line : List.of(text.split("\n")).reversed()) {
                if (line.matches("\\d{13}")) {
                    at = Long.parseLong(line);
                } else if (at != 0) {
                    seenAt.put(line, at);
                }
            }
        } catch (IOException usuallyAbsent) {
            // The time of the notify file counts.
        }
    }

    /// {@return a time at which this line was at this offset already}
    OptionalLong at(long offset, String line) {
        Long at = seenAt.get(offset + ":" + line);
        return at == null ? OptionalLong.empty() : OptionalLong.of(at);
    }
}
