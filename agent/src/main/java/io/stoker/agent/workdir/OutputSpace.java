package io.stoker.agent.workdir;

/// What a node keeps of what jobs leave in their folders for outputs and checkpoints.
///
/// @param folder where jobs leave outputs, empty for the agent's own directory. A folder that is
///   named belongs to who named it: nothing is deleted there
/// @param keepMillis how long the folders of a job are kept after its end, unless it says
///   otherwise; [#FOR_EVER] until the disk lacks room
/// @param mostBytes what the folders of all jobs that ended may take together, 0 for whatever
///   leaves a fifth of the disk free
/// @param maxKeepMillis the longest that a job may ask for, 0 for any
public record OutputSpace(String folder, long keepMillis, long mostBytes, long maxKeepMillis) {

    public static final long FOR_EVER = Long.MAX_VALUE;

    /// In the agent's directory, until the disk lacks room.
    public static final OutputSpace DEFAULT = new OutputSpace("", FOR_EVER, 0);

    private static final long UNUSED_MILLIS = 30L * 24 * 3_600_000;
    private static final int PART_OF_DISK = 5;

    public OutputSpace(String folder, long keepMillis, long mostBytes) {
        this(folder, keepMillis, mostBytes, 0);
    }

    public OutputSpace {
        if (keepMillis < 0 || mostBytes < 0) {
            throw new IllegalArgumentException(
                    "nodeOutputKeep, nodeOutputLimit: expected 0 or more, found %d ms and %d bytes"
                            .formatted(keepMillis, mostBytes));
        }
    }

    /// {@return how long unused caches and empty folders are kept}
    public long unusedMillis() {
        return keepMillis == FOR_EVER ? UNUSED_MILLIS : keepMillis;
    }

    /// {@return what one kind of cache may take}
    ///
    /// @param diskBytes size of the disk
    public long mostBytes(long diskBytes) {
        return mostBytes > 0 ? mostBytes : diskBytes / PART_OF_DISK;
    }
}
