package io.stoker.server.audit;

import io.stoker.model.edge.RetryLock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Chooses the refusals that get a line in the audit log, so that nobody pushes old lines out with
/// requests that cost him nothing: a user's first few in a minute, and one line that counts the
/// rest. All strangers are one user. Safe for any thread.
final class Refusals {

    static final int MOST_LINES = 10;
    static final long WINDOW_MILLIS = 60_000;

    /// Who comes after so many others in a minute is counted with the strangers.
    static final int MOST_USERS = 1_000;

    private final Map<String, Tally> tallies = new LinkedHashMap<>();
    private final RetryLock lock = new RetryLock();
    private long beganAt;

    /// How often somebody was refused, and what last.
    private record Tally(long count, AuditEntry last) {}

    /// {@return the lines to write for a refusal: counts that are due, then perhaps itself}
    List<AuditEntry> take(AuditEntry refusal) {
        lock.lock();
        try {
            List<AuditEntry> lines = new ArrayList<>(due(refusal.at()));
            if (tallies.isEmpty()) {
                beganAt = refusal.at();
            }
            boolean room = tallies.size() < MOST_USERS || tallies.containsKey(refusal.who());
            String who = room ? refusal.who() : "";
            Tally before = tallies.get(who);
            long count = before == null ? 1 : before.count() + 1;
            tallies.put(who, new Tally(count, refusal));
            if (count <= MOST_LINES) {
                lines.add(refusal);
            }
            return lines;
        } finally {
            lock.unlock();
        }
    }

    /// {@return the counts of a minute that is over; a clock that was set far back ends it too}
    ///
    /// @param now epoch ms
    List<AuditEntry> due(long now) {
        return lock.get(() -> Math.abs(now - beganAt) < WINDOW_MILLIS ? List.of() : end());
    }

    /// {@return a line for each user of whom refusals were left out}; all begin anew
    List<AuditEntry> end() {
        lock.lock();
        try {
            List<AuditEntry> lines = new ArrayList<>();
            tallies.forEach((who, tally) -> {
                if (tally.count() > MOST_LINES) {
                    AuditEntry last = tally.last();
                    String what =
                            "%d more refusals left out, the last: %s"
                                    .formatted(tally.count() - MOST_LINES, last.what());
                    lines.add(
                            new AuditEntry(last.at(), who, last.token(), what, last.outcome(), ""));
                }
            });
            tallies.clear();
            return lines;
        } finally {
            lock.unlock();
        }
    }
}
