package io.stoker.control.scale;

/// The time-weighted mean of a sum of levels over the last span, in constant memory.
final class MovingMean {
    private static final int SLOTS = 30;
    private final long spanMillis;
    private final long slotMillis;
    private final double[] integrals = new double[SLOTS + 2];
    private long newestSlot;

    MovingMean(long spanMillis) {
        this.spanMillis = spanMillis;
        this.slotMillis = Math.ceilDiv(spanMillis, SLOTS);
    }

    /// Adds a level that held between two times; `toAt` never decreases.
    void add(long fromAt, long toAt, double level) {
        long last = Math.floorDiv(toAt, slotMillis);
        for (long slot = Math.max(newestSlot + 1, last - SLOTS - 1); slot <= last; slot++) {
            integrals[index(slot)] = 0;
        }
        newestSlot = last;
        long startAt = Math.max(fromAt, (last - SLOTS - 1) * slotMillis);
        for (long slot = Math.floorDiv(startAt, slotMillis); slot <= last; slot++) {
            long millis =
                    Math.min(toAt, (slot + 1) * slotMillis) - Math.max(startAt, slot * slotMillis);
            integrals[index(slot)] += level * millis;
        }
    }

    /// @param now the end of the last level added
    /// @param coveredMillis for how long levels have been added
    double mean(long now, long coveredMillis) {
        long startAt = now - spanMillis;
        double sum = 0;
        for (long slot = Math.floorDiv(startAt, slotMillis); slot <= newestSlot; slot++) {
            sum +=
                    integrals[index(slot)]
                            * Math.min(slotMillis, (slot + 1) * slotMillis - startAt)
                            / slotMillis;
        }
        return sum / Math.min(spanMillis, coveredMillis);
    }

    private int index(long slot) {
        return Math.floorMod(slot, integrals.length);
    }
}
