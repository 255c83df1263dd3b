package io.stoker.agent.process;

import io.stoker.agent.cleanup.DiskUse;
import io.stoker.agent.os.DiskSpace;
import java.nio.file.Path;
import java.util.Map;

/// Tells a worker that is filling the disk from one that is only large.
///
/// @param room when the disk last had a tenth free
/// @param margin when it last had twice the space at which it is nearly full
record DiskBlame(Mark room, Mark margin) {
    private static final int PART = 10;

    /// @param at of the wall clock, as the times of files are
    /// @param sizes of the workers' folders, when they were last measured up to then
    record Mark(long at, Map<Path, Long> sizes) {
        /// The sizes may be older than the time, and a large file changes with its last line. So
        /// each of the two can only overstate what was written.
        long grownBytes(Map<Path, Long> folders) {
            long bytes = 0;
            for (Map.Entry<Path, Long> folder : folders.entrySet()) {
                long grown = folder.getValue() - sizes.getOrDefault(folder.getKey(), 0L);
                bytes += grown > 0 ? Math.min(grown, DiskUse.changedBytes(folder.getKey(), at)) : 0;
            }
            return bytes;
        }
    }

    DiskBlame(long now) {
        this(new Mark(now, Map.of()), new Mark(now, Map.of()));
    }

    /// @param sizes the newest, measured before `disk`
    DiskBlame after(DiskSpace disk, long now, Map<Path, Long> sizes) {
        var mark = new Mark(now, sizes);
        return new DiskBlame(
                disk.freeBytes() >= minBytes(disk) ? mark : room,
                disk.freeBytes() >= 2 * disk.nearlyFullBytes() ? mark : margin);
    }

    /// {@return what a worker must hold to be suspected}
    static long minBytes(DiskSpace disk) {
        return disk.totalBytes() / PART;
    }

    /// {@return how much the disk may fill until the sizes are too old to tell growth}
    static long stepBytes(DiskSpace disk) {
        return Math.max(disk.nearlyFullBytes() / 2, Math.min(minBytes(disk), disk.freeBytes()) / 4);
    }

    /// {@return by how much a worker's folders grew while the disk filled; 0 if that is less than
    /// half of the space that was lost, since either mark}
    ///
    /// @param folders with their sizes now
    long grownBytes(Map<Path, Long> folders, DiskSpace disk) {
        if (margin.grownBytes(folders) < disk.nearlyFullBytes() / 2) {
            return 0;
        }
        long bytes = room.grownBytes(folders);
        return bytes >= minBytes(disk) / 2 ? bytes : 0;
    }
}
