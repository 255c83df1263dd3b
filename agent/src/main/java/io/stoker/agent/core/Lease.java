package io.stoker.agent.core;

import java.util.LinkedHashMap;

/// This node's claim to be alive, seen from its own side. It counts from the moment the last
/// acknowledged heartbeat was *sent*, so it runs out here before the controller, which counts from
/// the moment it received one, gives the node's GPUs away. One writer.
final class Lease {
    /// Heartbeats without an answer that are remembered; more would mean a controller that never
    /// answers.
    private static final int MOST_UNANSWERED = 256;

    /// Share of the lease after which workers get TERM, in percent.
    private static final int TERM_PERCENT = 80;

    /// Share of the lease after which workers get KILL, in percent. Of the rest, 2 are for a slow
    /// clock here, 1 for a controller that follows a clock that was set, and 2 to die in.
    private static final int KILL_PERCENT = 95;

    private final LinkedHashMap<Long, Long> unanswered = new LinkedHashMap<>();
    private long millis;
    private long renewedAt;
    private long heardAt;

    Lease(long millis, long now) {
        this.millis = millis;
        this.renewedAt = now;
    }

    /// {@return a lease that workers already live on}
    ///
    /// @param killAt when they must be gone
    static Lease ending(long millis, long killAt, long now) {
        return new Lease(millis, Math.min(now, killAt - millis * KILL_PERCENT / 100));
    }

    /// The controller granted a lease in answer to something sent at `sentAt`.
    void grant(long leaseMillis, long sentAt, long now) {
        heardAt = now;
        millis = leaseMillis;
        renewedAt = Math.max(renewedAt, sentAt);
        unanswered.clear();
    }

    void sent(long sequence, long now) {
        unanswered.put(sequence, now);
        if (unanswered.size() > MOST_UNANSWERED) {
            unanswered.pollFirstEntry();
        }
    }

    void answered(long sequence, long now) {
        heardAt = now;
        Long sentAt = unanswered.remove(sequence);
        if (sentAt != null) {
            renewedAt = Math.max(renewedAt, sentAt);
            while (!unanswered.isEmpty() && unanswered.firstEntry().getKey() < sequence) {
                unanswered.pollFirstEntry();
            }
        }
    }

    /// {@return when the controller last answered, however late}
    long heardAt() {
        return heardAt;
    }

    long renewedAt() {
        return renewedAt;
    }

    boolean none() {
        return millis <= 0;
    }

    long millis() {
        return millis;
    }

    long termAt() {
        return renewedAt + millis * TERM_PERCENT / 100;
    }

    long killAt() {
        return renewedAt + millis * KILL_PERCENT / 100;
    }
}
