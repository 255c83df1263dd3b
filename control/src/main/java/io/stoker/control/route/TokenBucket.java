package io.stoker.control.route;

/// Fills at a rate, up to a capacity. It starts full.
public final class TokenBucket {
    /// Counted downwards from full, so that rate and capacity can change between calls.
    private double used;

    private long filledAt;

    /// {@return the time until it holds a token; 0 if it does now}
    public long waitMillis(long now, double perSecond, double capacity) {
        return waitMillis(now, perSecond, capacity, 0);
    }

    /// @param reserve tokens that must remain
    long waitMillis(long now, double perSecond, double capacity, double reserve) {
        used = Math.clamp(used - Math.max(0, now - filledAt) * perSecond / 1_000, 0, capacity);
        filledAt = now;
        double missing = used + 1 + reserve - capacity;
        return missing < 1e-9 ? 0 : (long) Math.ceil(missing * 1_000 / perSecond);
    }

    long filledAt() {
        return filledAt;
    }

    public void take() {
        used++;
    }

    void add(double tokens) {
        used = Math.max(0, used - tokens);
    }
}
