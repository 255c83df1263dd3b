package io.stoker.agent.health;

import io.stoker.agent.gpu.GpuStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// What has happened to one GPU since it was last reset. [GpuJudge] is its only writer.
final class GpuRecord {
    /// A flood of errors is reported in a burst of this size, and then one at a time.
    private static final int BURST = 8;

    private static final long REPORT_EVERY_MILLIS = 60_000;
    private static final int MAX_WAITING = 16;

    /// The count of memory errors and the Xid that explains it may come in either order.
    private static final int MEMORY_ERROR_SAMPLES = 2;

    private static final long CONTAINED_MILLIS = 30_000;

    private final SequencedSet<String> waiting = new LinkedHashSet<>();
    private long reportsUsedUntil;
    private String problem = "";
    private boolean askedForReset;
    private boolean faulted;
    private long resetAt;
    private long memoryErrors = -1;
    private long newMemoryErrors;
    private int samplesToWait;
    private long containedUntil = -1;

    void fault(String message) {
        faulted = true;
        if (waiting.size() < MAX_WAITING) {
            waiting.add(message);
        }
    }

    /// {@return the faults to report now}
    List<String> take(long now) {
        List<String> due = new ArrayList<>();
        while (!waiting.isEmpty() && reportsUsedUntil - now <= (BURST - 1) * REPORT_EVERY_MILLIS) {
            reportsUsedUntil = Math.max(now, reportsUsedUntil) + REPORT_EVERY_MILLIS;
            due.add(waiting.removeFirst());
        }
        return due;
    }

    /// Only a driver that withdraws its request for a reset shows that one took place.
    void status(long now, GpuStatus status) {
        if (!status.problem().isEmpty() && !status.problem().equals(problem)) {
            fault(status.problem());
        }
        problem = status.problem();
        askedForReset |= status.needsReset();
        if (askedForReset && problem.isEmpty()) {
            askedForReset = false;
            faulted = false;
            resetAt = now;
            waiting.clear();
        }
    }

    void contained(long now) {
        containedUntil = now + CONTAINED_MILLIS;
    }

    /// @param count uncorrectable errors since the driver was loaded; negative when unknown
    void memoryErrors(long now, long count) {
        if (memoryErrors >= 0 && count > memoryErrors) {
            samplesToWait = newMemoryErrors == 0 ? MEMORY_ERROR_SAMPLES : samplesToWait;
            newMemoryErrors += count - memoryErrors;
        }
        memoryErrors = count < 0 ? memoryErrors : count;
        if (newMemoryErrors > 0 && samplesToWait-- == 0) {
            if (now > containedUntil) {
                fault(newMemoryErrors + " uncorrectable memory errors");
            }
            newMemoryErrors = 0;
        }
    }

    String problem() {
        return problem;
    }

    boolean faulted() {
        return faulted;
    }

    /// {@return the uptime of its last reset; 0 for the boot}
    long resetAt() {
        return resetAt;
    }
}
