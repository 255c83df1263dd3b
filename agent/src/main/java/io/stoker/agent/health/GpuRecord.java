package io.stoker.agent.health;

import io.stoker.agent.gpu.GpuStatus;
import io.stoker.agent.machine.Baseline;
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

    private static final String ASKED = "reset-asked/";
    private static final String RESET = "reset-at/";
    private static final String BOOT = "boot/";

    final String uuid;
    private final Baseline baseline;
    private final SequencedSet<String> waiting = new LinkedHashSet<>();
    private long reportsUsedUntil;
    private String problem = "";

    private boolean faulted;

    private long memoryErrors = -1;
    private long newMemoryErrors;
    private int samplesToWait;
    private long containedUntil = -1;

    /// A reset by hand may need a stop of the agent, so the baseline keeps what was asked.
    GpuRecord(String uuid, Baseline baseline) {
        this.uuid = uuid;
        this.baseline = baseline;
    }

    /// A boot resets all GPUs, and starts the uptime again.
    static void noteBoot(Baseline baseline, String bootId, long now) {
        if (baseline.get(BOOT + bootId) == 0) {
            boolean rebooted = !baseline.keys(BOOT).isEmpty();
            for (String prefix : List.of(ASKED, RESET, BOOT)) {
                baseline.keys(prefix).forEach(key -> baseline.put(prefix + key, 0));
            }
            baseline.put(RESET, rebooted ? now : 0);
            baseline.put(BOOT + bootId, 1);
        }
    }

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
        if (status.needsReset()) {
            baseline.put(ASKED + uuid, 1);
        } else if (problem.isEmpty() && baseline.get(ASKED + uuid) != 0) {
            baseline.put(RESET + uuid, now);
            baseline.put(ASKED + uuid, 0);
            faulted = false;
            waiting.clear();
        }
    }

    /// The reset counts once the driver reports nothing wrong.
    void resetByCommand() {
        baseline.put(ASKED + uuid, 1);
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
        return Math.max(baseline.get(RESET), baseline.get(RESET + uuid));
    }
}
