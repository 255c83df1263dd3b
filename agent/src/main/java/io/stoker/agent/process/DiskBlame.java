package io.stoker.agent.process;

import io.stoker.agent.cleanup.DiskUse;
import io.stoker.agent.os.DiskSpace;
import java.nio.file.Path;

/// Tells a worker that is filling the disk from one that is only large. The times are those of the
/// wall clock, as the times of files are.
///
/// @param roomAt when the disk last had a tenth free
/// @param marginAt when it last had twice the space at which it is nearly full
record DiskBlame(long roomAt, long marginAt) {
    private static final int PART = 10;

    DiskBlame after(DiskSpace disk, long now) {
        return new DiskBlame(
                disk.freeBytes() >= minBytes(disk) ? now : roomAt,
                disk.freeBytes() >= 2 * disk.nearlyFullBytes() ? now : marginAt);
    }

    /// {@return what a worker must hold to be suspected}
    static long minBytes(DiskSpace disk) {
        return disk.totalBytes() / PART;
    }

    /// {@return what a worker wrote while the disk filled; 0 if that is less than half of the space
    /// that was lost, since either time}
    long writtenBytes(Path folder, DiskSpace disk) {
        if (DiskUse.changedBytes(folder, marginAt) < disk.nearlyFullBytes() / 2) {
            return 0;
        }
        long bytes = DiskUse.changedBytes(folder, roomAt);
        return bytes >= minBytes(disk) / 2 ? bytes : 0;
    }
}
