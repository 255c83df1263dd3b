package io.stoker.server.wait;

import java.util.Optional;

/// The ids of the jobs whose images came, changed or went last. An id is added after its image is
/// shown. Safe on any thread.
public final class ChangedJobs {
    static final int KEPT = 16_384;

    private final long[] ids = new long[KEPT];
    private long count;

    /// A reader's place.
    public record Mark(ChangedJobs changes, long count) {}

    public synchronized void add(long jobId) {
        ids[(int) (count++ % KEPT)] = jobId;
    }

    public synchronized Mark mark() {
        return new Mark(this, count);
    }

    /// {@return the ids since the mark, with repeats; empty if any job may have changed}
    public synchronized Optional<long[]> since(Mark mark) {
        if (!equals(mark.changes()) || count - mark.count() > KEPT) {
            return Optional.empty();
        }
        long[] changed = new long[(int) (count - mark.count())];
        for (int i = 0; i < changed.length; i++) {
            changed[i] = ids[(int) ((mark.count() + i) % KEPT)];
        }
        return Optional.of(changed);
    }
}
