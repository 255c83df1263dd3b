package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ChunkSizes;

/// How a store works.
///
/// @param chunks how long chunks of checkpoints up to 8 GiB are
/// @param level zstd's level, 1 to 19; higher ones cost more than they save on numbers
/// @param lanes threads that read, or restore, one checkpoint
/// @param pieceBytes length of the stretches of a file that are read by one thread
/// @param retention what is kept, and for how long
public record StoreSettings(
        ChunkSizes chunks, int level, int lanes, long pieceBytes, Retention retention) {

    /// About a million of the longest chunks, whose ids must fit into memory.
    private static final long MOST_CHECKPOINT_BYTES = 4L << 40;

    /// One thread, the usual chunks, and [Retention#DEFAULT].
    public static final StoreSettings DEFAULT =
            new StoreSettings(ChunkSizes.DEFAULT, 1, 1, Intake.PIECE_BYTES, Retention.DEFAULT);

    public StoreSettings {
        if (level < 1 || level > 19 || lanes < 1 || pieceBytes < chunks.most()) {
            throw new IllegalArgumentException(
                    "expected a level of 1 to 19, a lane or more and pieces longer than chunks, found %d, %d and %d bytes"
                            .formatted(level, lanes, pieceBytes));
        }
    }

    public StoreSettings withLanes(int value) {
        return new StoreSettings(chunks, level, value, pieceBytes, retention);
    }

    public StoreSettings withRetention(Retention value) {
        return new StoreSettings(chunks, level, lanes, pieceBytes, value);
    }

    /// {@return how long the files of one checkpoint may be together}
    ///
    /// Holes in files cost their job nothing and the store no room, but time and memory. Twice the
    /// store leaves room for what gets shorter in it.
    long mostCheckpointBytes() {
        return 2 * Math.min(retention.mostBytes(), MOST_CHECKPOINT_BYTES / 2);
    }
}
