package io.stoker.agent.store.chunk;

/// Finds where chunks end, by what is in them: after an insertion the cuts behind it are the same
/// as before, and so are the chunks.
///
/// A gear hash rolls over the bytes: shifted by one and increased by a number that stands for the
/// byte, so a bit depends on as many bytes as it is high. A cut is where the highest bits are all
/// zero. Cuts are made unlikely before the usual size and likely after it, and the bytes before the
/// least size are not even looked at: "FastCDC" (Xia et al., USENIX ATC 2016), sections 4.2 to 4.4,
/// with normalization level 2.
public final class Chunker {
    private static final int LEVEL = 2;
    private static final long[] GEAR = gear();

    private final ChunkSizes sizes;
    private final long unlikelyMask;
    private final long likelyMask;

    public Chunker(ChunkSizes sizes) {
        this.sizes = sizes;
        int bits = Integer.numberOfTrailingZeros(sizes.usual());
        this.unlikelyMask = -1L << (Long.SIZE - bits - LEVEL);
        this.likelyMask = -1L << (Long.SIZE - bits + LEVEL);
    }

    /// {@return where the chunk that begins at `from` ends}
    ///
    /// @param to end of the bytes at hand: the last ones there are, or at least the most that a
    ///   chunk can have
    public int end(byte[] bytes, int from, int to) {
        int last = Math.min(to, from + sizes.most());
        int usual = Math.min(last, from + sizes.usual());
        int at = from + sizes.least();
        long hash = 0;
        for (int part = 0; part < 2; part++) {
            int limit = part == 0 ? usual : last;
            long mask = part == 0 ? unlikelyMask : likelyMask;
            // Two bytes a turn: the next turn waits for one shift and addition instead of two.
            for (; at < limit - 1; at += 2) {
                long gear = GEAR[bytes[at] & 0xff];
                long between = (hash << 1) + gear;
                hash = (hash << 2) + ((gear << 1) + GEAR[bytes[at + 1] & 0xff]);
                if ((between & mask) == 0) {
                    return at + 1;
                }
                if ((hash & mask) == 0) {
                    return at + 2;
                }
            }
            if (at < limit) {
                hash = (hash << 1) + GEAR[bytes[at++] & 0xff];
                if ((hash & mask) == 0) {
                    return at;
                }
            }
        }
        return last;
    }

    /// Any 256 well mixed numbers do, but they must stay the same for ever: others would cut
    /// elsewhere, and find nothing of what is stored. These are SplitMix64's first (Steele et al.,
    /// OOPSLA 2014).
    private static long[] gear() {
        long[] gear = new long[256];
        long state = 0;
        for (int i = 0; i < gear.length; i++) {
            state += 0x9e3779b97f4a7c15L;
            long mixed = (state ^ state >>> 30) * 0xbf58476d1ce4e5b9L;
            mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
            gear[i] = mixed ^ mixed >>> 31;
        }
        return gear;
    }
}
