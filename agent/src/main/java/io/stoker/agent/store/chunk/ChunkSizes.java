package io.stoker.agent.store.chunk;

/// How long chunks are, in bytes. Shorter ones find more that has not changed, and cost more memory
/// and a longer manifest.
///
/// @param least no chunk but the last of a file is shorter
/// @param usual most chunks are about this long; a power of two
/// @param most no chunk is longer
public record ChunkSizes(int least, int usual, int most) {

    /// No store makes or takes longer chunks.
    public static final int MOST = 16 << 20;

    /// 4, 16 and 64 KiB: a manifest is then about 0.2 % of its checkpoint.
    public static final ChunkSizes DEFAULT = new ChunkSizes(4 << 10, 16 << 10, 64 << 10);

    /// A checkpoint of more chunks than this gets longer ones, so that the memory for their ids
    /// stays below 100 MiB whatever is saved.
    private static final int MANY = 1 << 19;

    public ChunkSizes {
        boolean ordered = 0 < least && least < usual && usual < most && most <= MOST;
        if (!ordered || Integer.bitCount(usual) != 1 || usual < 64) {
            throw new IllegalArgumentException(
                    "expected sizes of chunks that grow up to %d, the middle one a power of two from 64 on, found %d, %d and %d"
                            .formatted(MOST, least, usual, most));
        }
    }

    /// {@return sizes for a checkpoint of this many bytes}
    public ChunkSizes forCheckpoint(long bytes) {
        return grownTo((int) Math.min(MOST, bytes / MANY));
    }

    /// {@return sizes of the same proportions, the usual one at least this}
    public ChunkSizes grownTo(int least) {
        boolean enough = usual >= least || most > MOST / 2;
        return enough ? this : new ChunkSizes(2 * this.least, 2 * usual, 2 * most).grownTo(least);
    }
}
