package io.stoker.control.loop;

import java.util.Arrays;

/// How long this leader has received each node's heartbeats without a gap. Soft state.
final class NodeContact {

    /// Heartbeats that were buffered during a pause arrive together, and prove nothing about now.
    private static final long MIN_SPACING_MILLIS = 400;

    private final long maxGapMillis;
    private long[] lastAt = new long[16];
    private long[] resumedAt = new long[16];

    NodeContact(long maxGapMillis) {
        this.maxGapMillis = maxGapMillis;
    }

    void clear() {
        Arrays.fill(lastAt, 0);
    }

    /// A new node has had no gap.
    void joined(long now, int nodeId) {
        heartbeat(now, nodeId);
        resumedAt[nodeId] = 0;
    }

    void heartbeat(long now, int nodeId) {
        if (nodeId >= lastAt.length) {
            lastAt = Arrays.copyOf(lastAt, 2 * nodeId);
            resumedAt = Arrays.copyOf(resumedAt, 2 * nodeId);
        }
        if (now - lastAt[nodeId] > maxGapMillis) {
            resumedAt[nodeId] = now;
        }
        lastAt[nodeId] = now;
    }

    /// {@return the time since the node's last gap; 0 during a gap}
    long unbrokenMillis(long now, int nodeId) {
        boolean inContact = nodeId < lastAt.length && now - lastAt[nodeId] <= maxGapMillis;
        return inContact ? lastAt[nodeId] - resumedAt[nodeId] : 0;
    }

    /// {@return whether one node was heard without a gap from another's last heartbeat until well
    /// after it} A node of which only buffered heartbeats came may have announced a stop since.
    boolean outlasted(long now, int nodeId, int silentId) {
        long silentSince = silentId < lastAt.length ? lastAt[silentId] : 0;
        return silentSince != 0
                && silentSince - resumedAt[silentId] >= MIN_SPACING_MILLIS
                && unbrokenMillis(now, nodeId) > 0
                && resumedAt[nodeId] <= silentSince
                && lastAt[nodeId] >= silentSince + maxGapMillis;
    }

    /// {@return whether one node has had a gap since this leader last heard another}
    boolean sharedOutage(long now, int nodeId, int silentId) {
        long silentSince = silentId < lastAt.length ? lastAt[silentId] : 0;
        return silentSince != 0
                && (unbrokenMillis(now, nodeId) == 0 || resumedAt[nodeId] > silentSince);
    }

    /// {@return whether the node has had the chance to report what happened during its last gap}
    boolean caughtUp(long now, int nodeId) {
        return unbrokenMillis(now, nodeId) >= MIN_SPACING_MILLIS;
    }
}
