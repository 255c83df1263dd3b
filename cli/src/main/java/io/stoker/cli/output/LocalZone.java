package io.stoker.cli.output;

import io.stoker.api.table.CellText;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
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
        return CellText.local(instant, TimeZone.getDefault());
    }
}
