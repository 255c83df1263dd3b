package io.stoker.control.scale;

/// The time-weighted mean of a sum of levels over the last span, in constant memory.
final class MovingMean {
    private static final int SLOTS = 30;

    /// A power of two, so that finding a slot takes no division.
    private static final int RING_SIZE = SLOTS + 2;

    private static final int RING_MASK = RING_SIZE - 1;

    private final long spanMillis;
    private final long slotMillis;
    private final double[] integrals = new double[RING_SIZE];
    private long newestSlot;

    MovingMean(long spanMillis) {
        this.spanMillis = spanMillis;
        this.slotMillis = Math.ceilDiv(spanMillis, SLOTS);
    }

    /// Adds a level that held between two times; `toAt` never decreases.
    void add(long fromAt, long toAt, double level) {
        long last = Math.floorDiv(toAt, slotMillis);
        for (long slot = Math.max(newestSlot + 1, last - SLOTS - 1); slot <= last; slot++) {
            integrals[(int) slot & RING_MASK] = 0;
        }
        newestSlot = last;
        long startAt = Math.max(fromAt, (last - SLOTS - 1) * slotMillis);
        for (long slot = Math.floorDiv(startAt, slotMillis); slot <= last; slot++) {
            long millis =
                    Math.min(toAt, (slot + 1) * slotMillis) - Math.max(startAt, slot * slotMillis);
            integrals[(int) slot & RING_MASK] += level * millis;
        }
    }

    /// @param now the end of the last level added
    /// @param coveredMillis for how long levels have been added
    double mean(long now, long coveredMillis) {
        long startAt = now - spanMillis;
        double sum = 0;
        long first = Math.floorDiv(startAt, slotMillis);
        double millis = (first + 1) * slotMillis - startAt;
        // A running sum would keep rounding errors, so that an idle service never came back to 0.
        for (long slot = first; slot <= newestSlot; slot++) {
            sum += integrals[(int) slot & RING_MASK] * millis / slotMillis;
            millis = slotMillis;
        }
        return sum / Math.min(spanMillis, coveredMillis);
    }
}
