package io.stoker.agent;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.DiskSpace;
import io.stoker.model.edge.EarlyDeletions;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Starts the clean-up before its usual time: while less than a fifth of the disk is free, for each
/// hundredth that it loses, when it becomes nearly full, and when a worker ends on such a disk.
/// Also reads the times of early deletions. One thread calls it, once a second.
final class RoomCheck {
    /// A clean-up reads every ended worker's folder.
    private static final int PAUSE_LOOKS = 5;

    private final Path data;
    private final Set<WorkerKey> running;
    private final Runnable cleanUp;
    private final Consumer<Map<String, Long>> deletedEarly;
    private Set<WorkerKey> before = Set.of();
    private boolean due;
    private boolean wasFull;

    /// Since the last clean-up that this has started.
    private long mostFreeBytes;

    private int pause;

    /// @param running a live view of the agent's workers
    RoomCheck(
            Path data,
            Set<WorkerKey> running,
            Runnable cleanUp,
            Consumer<Map<String, Long>> deletedEarly) {
        this.data = data;
        this.running = running;
        this.cleanUp = cleanUp;
        this.deletedEarly = deletedEarly;
    }

    void look() {
        deletedEarly.accept(new EarlyDeletions(data).times());
        pause = Math.max(0, pause - 1);
        DiskSpace disk = DiskSpace.of(data);
        Set<WorkerKey> now = Set.copyOf(running);
        mostFreeBytes = Math.max(mostFreeBytes, disk.freeBytes());
        due |=
                disk.shortOfAFifth() > 0
                                && mostFreeBytes - disk.freeBytes() >= disk.totalBytes() / 100
                        || disk.nearlyFull() && !now.containsAll(before);
        // This one does not wait, because a worker is about to be ended.
        boolean becameFull = disk.nearlyFull() && !wasFull;
        before = now;
        wasFull = disk.nearlyFull();
        if (becameFull || due && pause == 0) {
            due = false;
            pause = PAUSE_LOOKS;
            mostFreeBytes = disk.freeBytes();
            cleanUp.run();
        }
    }
}
