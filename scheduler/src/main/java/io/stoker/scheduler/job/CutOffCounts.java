package io.stoker.scheduler.job;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How often each [CutOff] was reached. Soft state that no decision reads. Mutable, one writer.
public final class CutOffCounts {
    private final SortedMap<CutOff, Long> counts = new TreeMap<>();
    private @Nullable SortedMap<CutOff, Long> copy;

    public void reached(CutOff cutOff) {
        counts.merge(cutOff, 1L, Long::sum);
        copy = null;
    }

    /// {@return whether an amount is above the limit, which is then counted}
    public boolean exceeds(CutOff cutOff, long amount) {
        boolean above = amount > cutOff.limit();
        if (above) {
            reached(cutOff);
        }
        return above;
    }

    /// {@return the counts above zero; immutable}
    public SortedMap<CutOff, Long> totals() {
        if (copy == null) {
            copy = Collections.unmodifiableSortedMap(new TreeMap<>(counts));
        }
        return copy;
    }
}
