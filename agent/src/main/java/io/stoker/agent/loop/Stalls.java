package io.stoker.agent.loop;

import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures how late the agent's loop runs, and how long its disk has not answered. Only the loop
/// calls it.
public final class Stalls {
    private static final Logger LOG = LoggerFactory.getLogger(Stalls.class);
    private static final long MIN_PAUSE_MILLIS = 2_000;
    private static final long MIN_DISK_MILLIS = 5_000;

    /// A pause is over when it is reported, so it stays in heartbeats until a scrape has seen it.
    private static final long REPORT_MILLIS = 60_000;

    private final Path directory;
    private final LongSupplier diskBusyMillis;
    private long resumedAt = Long.MIN_VALUE / 2;
    private long pauseMillis;
    private long diskMillis;

    /// @param diskBusyMillis how long the current operation in `directory` has taken
    public Stalls(Path directory, LongSupplier diskBusyMillis) {
        this.directory = directory;
        this.diskBusyMillis = diskBusyMillis;
    }

    /// {@return whether the agent has just been paused}
    ///
    /// @param dueAt when the loop should have run at the latest
    public boolean measure(long now, long dueAt) {
        boolean paused = now - dueAt >= MIN_PAUSE_MILLIS;
        if (paused) {
            resumedAt = now;
            pauseMillis = now - dueAt;
            LOG.warn(
                    "this agent was paused for {} s: it was stopped, or short of CPU or memory",
                    pauseMillis / 1_000);
        } else if (now - resumedAt > REPORT_MILLIS) {
            pauseMillis = 0;
        }
        long busyMillis = diskBusyMillis.getAsLong();
        // A pause also stops the thread that writes, which is not the disk's fault.
        boolean stalled =
                busyMillis >= MIN_DISK_MILLIS
                        && (diskStalled() || now - resumedAt >= MIN_DISK_MILLIS);
        if (stalled && !diskStalled()) {
            LOG.error("{}; workers keep running, and this node takes no new work", diskProblem());
        } else if (!stalled && diskStalled()) {
            LOG.info("the disk of {} answers again after {} s", directory, diskMillis / 1_000);
        }
        diskMillis = stalled ? busyMillis : 0;
        return paused;
    }

    /// {@return the length of a pause that ended in the last minute; 0 for none}
    public long pauseMillis() {
        return pauseMillis;
    }

    /// {@return how long the disk has been stalled; 0 while it answers}
    public long diskMillis() {
        return diskMillis;
    }

    public boolean diskStalled() {
        return diskMillis > 0;
    }

    /// {@return the words for a stalled disk}
    public String diskProblem() {
        return "disk stalled: %s does not answer".formatted(directory);
    }
}
