package io.stoker.raft.storage;

import io.stoker.raft.api.JournalConfig;

/// Says when the next regular snapshot is due. Not thread-safe.
public final class SnapshotSchedule {

    /// Each election and change of members writes such an entry, and Ratis syncs a file for each
    /// one that it replays. On slow disks that delays a start, so a snapshot is due after this
    /// many.
    private static final int MAX_CONFIGURATIONS = 4;

    /// Bounds the log, and the time to replay it, while the listener needs a replay.
    private static final int MAX_LEFT_OUT = 10;

    private final JournalConfig.Limits limits;
    private long commands;
    private long bytes;
    private int configurations;
    private int requested;

    /// Snapshots that were due since the last one that was kept.
    private long dueInRow;

    public SnapshotSchedule(JournalConfig.Limits limits) {
        this.limits = limits;
    }

    public void countEntry(int batchSize, int entryBytes) {
        commands += Math.max(batchSize, JournalConfig.Limits.LEAST_COMMANDS_AN_ENTRY);
        bytes += entryBytes;
    }

    public void countConfiguration() {
        configurations++;
    }

    /// Two snapshots are due. The second deletes the log before the first, so that no file is the
    /// only copy of the state.
    public void cutLog() {
        requested = 2;
    }

    public boolean isDue() {
        return requested > 0
                || commands >= limits.snapshotCommands()
                || bytes >= limits.snapshotBytes()
                || configurations >= MAX_CONFIGURATIONS;
    }

    /// {@return whether the snapshot that is due must be written, whatever the listener needs}
    public boolean isRequired() {
        return requested > 0 || dueInRow >= MAX_LEFT_OUT;
    }

    /// The last snapshot that was taken is written, and not left out.
    public void kept() {
        dueInRow = 0;
    }

    public void taken() {
        // A replay passes several intervals while one snapshot waits.
        long intervals =
                Math.max(commands / limits.snapshotCommands(), bytes / limits.snapshotBytes());
        dueInRow += Math.max(1, intervals);
        commands = 0;
        bytes = 0;
        configurations = 0;
        requested = Math.max(0, requested - 1);
    }
}
