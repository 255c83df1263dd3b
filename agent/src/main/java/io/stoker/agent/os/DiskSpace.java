package io.stoker.agent.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// The bytes and inodes of a file system. A total of 0 means unknown or unlimited.
public record DiskSpace(long freeBytes, long totalBytes, long freeInodes, long totalInodes) {
    public static final DiskSpace UNKNOWN = new DiskSpace(0, 0, 0, 0);

    private static final long MAX_RESERVE_BYTES = 512L << 20;
    private static final long MAX_RESERVE_INODES = 1_000;
    private static final int RESERVE_PART = 100;
    private static final int ROOM_PART = 20;
    private static final long MAX_NEARLY_FULL_BYTES = 2L << 30;
    private static final int NEARLY_FULL_PART = 50;

    /// Java's `FileStore` knows no inodes.
    private static final MethodHandle STATVFS =
            Libc.function("statvfs", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));

    /// {@return the space of the file system that holds `path`}
    public static DiskSpace of(Path path) {
        try (Arena arena = Arena.ofConfined()) {
            // struct statvfs on 64-bit Linux: bsize, frsize, blocks, bfree, bavail, files, ffree.
            MemorySegment struct = arena.allocate(JAVA_LONG, 32);
            if ((int) STATVFS.invokeExact(arena.allocateFrom(path.toString()), struct) != 0) {
                return UNKNOWN;
            }
            long[] field = struct.toArray(JAVA_LONG);
            return new DiskSpace(field[4] * field[1], field[2] * field[1], field[6], field[5]);
        } catch (Throwable bug) {
            throw new IllegalStateException("statvfs could not be called", bug);
        }
    }

    /// {@return what must be deleted for the disk to have room after `bytes` more} It has room
    /// until `StokerDiskAlmostFull` fires.
    public long shortOf(long bytes) {
        return Math.max(0, totalBytes / ROOM_PART + bytes - freeBytes);
    }

    /// {@return what must be deleted for a fifth of the disk to be free}
    public long shortOfAFifth() {
        return Math.max(0, totalBytes / 5 - freeBytes);
    }

    /// {@return whether running workers are about to fail for lack of space}
    public boolean nearlyFull() {
        return freeBytes < nearlyFullBytes();
    }

    /// {@return the free space below which the disk is nearly full}
    public long nearlyFullBytes() {
        return Math.min(MAX_NEARLY_FULL_BYTES, totalBytes / NEARLY_FULL_PART);
    }

    /// {@return what is too scarce for new work: `space`, `inodes`, or empty}
    ///
    /// @param wasFull whether the disk was full last time; it then needs twice the reserve
    public String lacks(boolean wasFull) {
        int factor = wasFull ? 2 : 1;
        if (freeBytes < factor * Math.min(MAX_RESERVE_BYTES, totalBytes / RESERVE_PART)) {
            return "space";
        }
        return freeInodes < factor * Math.clamp(totalInodes / RESERVE_PART, 0, MAX_RESERVE_INODES)
                ? "inodes"
                : "";
    }
}
