package io.stoker.scheduler.job;

/// Workers that are about to end, so that what is known of them can be fetched from memory ahead of
/// time.
///
/// A worker's end reads some forty cache lines that nobody has read since its start, each found
/// through the one before. In a large cluster a third of a simulation's time goes into waiting for
/// them. A short loop that takes one such step for many workers has the processor wait for all at
/// once (group prefetching: Chen, Ailamaki, Gibbons and Mowry, ICDE 2004).
///
/// Java has no instruction for it, so methods named `prefetch` read fields and hand their sum to
/// [#keep]. They change nothing else, and must bear with workers that are gone.
public final class Endings {
    /// What so many workers need fits into a second-level cache beside the garbage of their jobs.
    public static final int MOST = 64;

    private final long[] jobIds = new long[MOST];
    private final long[] epochs = new long[MOST];
    private final int[] nodeIds = new int[MOST];
    private int count;

    @SuppressWarnings("UnusedVariable") // Written so that the compiler cannot drop the reads.
    private long kept;

    /// None so far.
    public Endings() {}

    /// Forgets all.
    public void clear() {
        count = 0;
    }

    /// Adds one of at most [#MOST].
    public void add(long jobId, long epoch, int nodeId) {
        jobIds[count] = jobId;
        epochs[count] = epoch;
        nodeIds[count++] = nodeId;
    }

    public int count() {
        return count;
    }

    public long jobId(int place) {
        return jobIds[place];
    }

    public long epoch(int place) {
        return epochs[place];
    }

    public int nodeId(int place) {
        return nodeIds[place];
    }

    /// Takes a sum of what was read, which means nothing.
    public void keep(long sum) {
        kept += sum;
    }
}
