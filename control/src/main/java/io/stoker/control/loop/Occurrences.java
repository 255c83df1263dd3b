package io.stoker.control.loop;

import io.stoker.model.CronRule;
import io.stoker.model.ReservationSpec;
import java.util.Optional;

/// The times of a reservation from one of them on.
///
/// @param cron empty for this one time alone
record Occurrences(ReservationSpec spec, long startAt, Optional<CronRule> cron) {
    /// Times of two recurring reservations that are compared: more than a year of daily ones.
    private static final int MAX_STEPS = 1_000;

    static Occurrences all(ReservationSpec spec, long firstAt) {
        return new Occurrences(spec, firstAt, spec.cron());
    }

    boolean overlaps(Occurrences other) {
        long own = startAt;
        long others = other.startAt;
        for (int step = 0; step < MAX_STEPS && Math.max(own, others) != Long.MAX_VALUE; step++) {
            if (spec.endOf(own) <= others) {
                own = firstEndingAfter(others);
            } else if (other.spec.endOf(others) <= own) {
                others = other.firstEndingAfter(own);
            } else {
                return true;
            }
        }
        return false;
    }

    private long firstEndingAfter(long at) {
        return cron.isPresent() ? spec.firstEndingAfter(at) : Long.MAX_VALUE;
    }
}
