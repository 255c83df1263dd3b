package io.stoker.model.key;

import java.time.LocalDate;
import java.util.Locale;

/// The calendar period, in UTC, after which a key's token budget starts again.
public enum BudgetPeriod {
    MINUTE,
    HOUR,
    DAY,
    MONTH,
    /// The key's whole life.
    TOTAL;

    private static final long DAY_MILLIS = 86_400_000;

    /// {@return the start of the period that holds this time}
    public long startAt(long at) {
        return startAt(at, 0);
    }

    /// {@return the start of the next period; 0 if there is none}
    public long endAt(long at) {
        return startAt(at, 1);
    }

    private long startAt(long at, int later) {
        return switch (this) {
            case MINUTE -> (at / 60_000 + later) * 60_000;
            case HOUR -> (at / 3_600_000 + later) * 3_600_000;
            case DAY -> (at / DAY_MILLIS + later) * DAY_MILLIS;
            case MONTH ->
                    LocalDate.ofEpochDay(at / DAY_MILLIS)
                                    .withDayOfMonth(1)
                                    .plusMonths(later)
                                    .toEpochDay()
                            * DAY_MILLIS;
            case TOTAL -> 0;
        };
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
