package io.stoker.control.health;

import java.util.Map;
import java.util.TreeMap;

/// Counts how warnings turn out. A node at risk has one open warning, which ends with its failure
/// or after 48 hours.
final class Warnings {
    private final Map<Integer, Long> open = new TreeMap<>();
    private long hits;
    private long falseAlarms;
    private long failures;
    private long leadMillis;

    void warn(long now, int nodeId) {
        open.putIfAbsent(nodeId, now);
    }

    void failed(long at, int nodeId) {
        failures++;
        Long since = open.remove(nodeId);
        if (since != null && at - since <= RiskModel.HORIZON_MILLIS) {
            hits++;
            leadMillis += Math.max(0, at - since);
        } else if (since != null) {
            falseAlarms++;
        }
    }

    void expire(long now) {
        int before = open.size();
        open.values().removeIf(since -> now - since >= RiskModel.HORIZON_MILLIS);
        falseAlarms += before - open.size();
    }

    HealthStatus.Score score() {
        return new HealthStatus.Score(open.size(), hits, falseAlarms, failures, leadMillis);
    }
}
