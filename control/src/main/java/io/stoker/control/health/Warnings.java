package io.stoker.control.health;

import java.util.Map;
import java.util.TreeMap;

/// Counts how warnings turn out. A node at risk has one open warning, which ends with its failure
/// or after 48 hours.
public final class Warnings {
    private final Map<Integer, Long> open = new TreeMap<>();
    private long hits;
    private long falseAlarms;
    private long failures;
    private long leadMillis;

    /// Begins without warnings.
    public Warnings() {}

    public void warn(long now, int nodeId) {
        open.putIfAbsent(nodeId, now);
    }

    public void failed(long at, int nodeId) {
        failures++;
        Long since = open.remove(nodeId);
        if (since != null && at - since <= RiskModel.HORIZON_MILLIS) {
            hits++;
            leadMillis += Math.max(0, at - since);
        } else if (since != null) {
            falseAlarms++;
        }
    }

    public void expire(long now) {
        int before = open.size();
        open.values().removeIf(since -> now - since >= RiskModel.HORIZON_MILLIS);
        falseAlarms += before - open.size();
    }

    public HealthStatus.Score score() {
        return new HealthStatus.Score(open.size(), hits, falseAlarms, failures, leadMillis);
    }
}
