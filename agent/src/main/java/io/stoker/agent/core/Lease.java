package io.stoker.agent.core;

import java.util.LinkedHashMap;
import java.util.Optional;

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

    private static final long INHERITED_GRACE_MILLIS = 300;

    private final LinkedHashMap<Long, Long> unanswered = new LinkedHashMap<>();
    private long millis;
    private long renewedAt;
    private long heardAt;
    private long resumedAt = Long.MIN_VALUE;
    private long pausedMillis;

    /// When workers must be gone by the witnesses' extensions.
    private long extendedUntil = Long.MIN_VALUE;

    /// The same by a planned stop, by the previous agent's lease, or by extensions given back.
    private long keptUntil = Long.MIN_VALUE;

    /// A restarted agent needs its time to reach anybody, so it sends TERM only just before KILL.
    private long inheritedTermAt = Long.MIN_VALUE;

    Lease(long millis, long now) {
        this.millis = millis;
        this.renewedAt = now;
    }

    /// {@return a lease that workers already live on}
    ///
    /// @param killAt when they must be gone
    static Lease ending(long millis, long killAt, long now) {
        Lease lease = new Lease(millis, Math.min(now, killAt - usable(millis)));
        lease.keptUntil = killAt;
        lease.inheritedTermAt = killAt - INHERITED_GRACE_MILLIS;
        return lease;
    }

    /// {@return the part of a lease or an extension in which workers may run}
    static long usable(long millis) {
        return millis * KILL_PERCENT / 100;
    }

    void extendedUntil(long killAt) {
        extendedUntil = killAt;
    }

    /// The leader has recorded a planned stop that was announced at `sentAt`.
    void stopGranted(long sentAt, long stopMillis) {
        keptUntil = Math.max(keptUntil, sentAt + usable(stopMillis));
    }

    /// Keeps at most one lease of the time that is left, whatever becomes of the extensions.
    void shorten(long now) {
        keptUntil = Math.min(killAt(), now + usable(millis));
        inheritedTermAt = Long.MIN_VALUE;
    }

    void forgetExtensions() {
        extendedUntil = Long.MIN_VALUE;
        keptUntil = Long.MIN_VALUE;
        inheritedTermAt = Long.MIN_VALUE;
    }

    /// {@return whether workers must stop. From then on only a leader can renew the lease}
    boolean expired(long now) {
        return !none() && now >= termAt();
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

    /// {@return until when the leader's orders to start are obeyed; extensions do not count}
    long ordersUntil() {
        return renewedAt + millis * TERM_PERCENT / 100;
    }

    long termAt() {
        long killAt = killAt();
        if (killAt == Long.MAX_VALUE) {
            return killAt;
        }
        long termAt = killAt - usable(millis) + millis * TERM_PERCENT / 100;
        return Math.max(termAt, inheritedTermAt);
    }

    long killAt() {
        return Math.max(renewedAt + usable(millis), Math.max(extendedUntil, keptUntil));
    }

    void paused(long now, long forMillis) {
        pausedMillis = forMillis + (resumedAt > renewedAt ? pausedMillis : 0);
        resumedAt = now;
    }

    /// {@return the words for a pause that makes up most of the time since the last renewal}
    Optional<String> pause(long now) {
        return resumedAt > renewedAt && 2 * pausedMillis >= now - renewedAt
                ? Optional.of("the agent was paused for %d s".formatted(pausedMillis / 1_000))
                : Optional.empty();
    }

    /// {@return why the lease was not renewed}
    String cause(long now) {
        return pause(now)
                .orElse(
                        "the node reached no controller for %d s, and no majority of its witnesses"
                                .formatted((now - renewedAt) / 1_000));
    }
}
