package io.stoker.server.history;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;

/// The periods by which usage is summed.
enum Span {
    HOUR(ChronoUnit.HOURS),
    DAY(ChronoUnit.DAYS),
    MONTH(ChronoUnit.MONTHS);

    private final ChronoUnit unit;

    Span(ChronoUnit unit) {
        this.unit = unit;
    }

    /// {@return the start of the period in UTC that holds this time}
    long floor(long at) {
        if (this != MONTH) {
            return at - Math.floorMod(at, unit.getDuration().toMillis());
        }
        return Instant.ofEpochMilli(DAY.floor(at))
                .atZone(ZoneOffset.UTC)
                .withDayOfMonth(1)
                .toInstant()
                .toEpochMilli();
    }

    /// {@return the first start of a period that is not before this time}
    long ceiling(long at) {
        long start = floor(at);
        return start == at
                ? at
                : Instant.ofEpochMilli(start)
                        .atZone(ZoneOffset.UTC)
                        .plus(1, unit)
                        .toInstant()
                        .toEpochMilli();
    }
}
