package io.stoker.cli.output;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.TimeZone;

/// This machine's time zone. `ZoneId.systemDefault()` first searches every jar for further zones,
/// which takes half as long as a whole verb.
public final class LocalZone {
    private LocalZone() {}

    /// {@return the id of `ZoneId.systemDefault()`}
    public static String id() {
        String id = TimeZone.getDefault().getID();
        return ZoneId.SHORT_IDS.getOrDefault(id, id);
    }

    /// {@return what this machine's clock shows at an instant}
    public static LocalDateTime at(Instant instant) {
        int millis = TimeZone.getDefault().getOffset(instant.getEpochSecond() * 1_000);
        return LocalDateTime.ofInstant(instant, ZoneOffset.ofTotalSeconds(millis / 1_000));
    }
}
