package io.stoker.control.bounds;

import java.util.Collection;
import java.util.function.Predicate;

/// Removes the timers of ended jobs from a queue, where they would stay until they are due.
public final class StaleTimers {

    private static final int MIN_TIMERS = 20_000;

    private int purgeSize = MIN_TIMERS;

    /// Purges whenever the queue has doubled, which costs a constant for each timer.
    public <T> void purge(Collection<T> timers, Predicate<T> stale) {
        if (timers.size() >= purgeSize) {
            timers.removeIf(stale);
            purgeSize = Math.max(MIN_TIMERS, 2 * timers.size());
        }
    }
}
