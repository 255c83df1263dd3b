package io.stoker.agent;

import io.stoker.agent.core.WorkerKey;
import io.stoker.agent.os.DiskSpace;
import io.stoker.model.edge.EarlyDeletions;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Starts the clean-up before its usual time when the disk becomes nearly full, and again when a
/// worker ends on such a disk. Also reads the times of early deletions. One thread calls it, once a
/// second.
final class RoomCheck {
    /// A clean-up reads every ended worker's folder.
    private static final int PAUSE_LOOKS = 5;

    private final Path data;
    private final Set<WorkerKey> running;
    private final Runnable cleanUp;
    private final Consumer<Map<String, Long>> deletedEarly;
    private Set<WorkerKey> before = Set.of();
    private boolean due = true;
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
        if (!DiskSpace.of(data).nearlyFull()) {
            due = true;
            return;
        }
        Set<WorkerKey> now = Set.copyOf(running);
        due |= !now.containsAll(before);
        before = now;
        if (due && pause == 0) {
            due = false;
            pause = PAUSE_LOOKS;
            cleanUp.run();
        }
    }
}
