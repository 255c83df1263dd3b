package io.stoker.cli.output;

import io.stoker.api.table.CellText;
import io.stoker.spec.document.Quantities;
import java.time.Instant;
import java.util.TimeZone;

/// Spans and points of time as people write and read them.
public final class Spans {
    private Spans() {}

    /// {@return the time of day here, with the date when it is not today's}
    public static String time(Instant at) {
        return CellText.time(at, Instant.now(), TimeZone.getDefault());
    }

    /// {@return the duration in a flag or setting}
    ///
    /// @throws IllegalArgumentException that says what was expected
    public static long millis(String text) {
        return Quantities.durationMillis(text, Quantities.MAX_MILLIS)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "expected a time such as 90s, 2h30m, 3d or 1-12:00:00, found "
                                        + text));
    }
}
