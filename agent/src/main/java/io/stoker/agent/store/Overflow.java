package io.stoker.agent.store;

import io.stoker.agent.os.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a checkpoint into a store that is full. Only writing tells how much room it takes, so
/// while the disk has room it is written first, and then just enough others are deleted. One that
/// does not fit costs no other.
///
/// @param expendable the checkpoints that may go, in that order
record Overflow(Shelves shelves, Path directory, long limitBytes, Supplier<List<Kept>> expendable) {
    private static final Logger LOG = LoggerFactory.getLogger(Overflow.class);

    interface Writing<T> {
        /// @param limitBytes how large the store may become meanwhile
        T run(long limitBytes) throws IOException;
    }

    /// @param bytes the sizes of the checkpoint's files
    <T> T write(long bytes, Writing<T> writing, StoreFullException full) throws IOException {
        List<Kept> before = expendable.get();
        long extraBytes = share(before);
        if (extraBytes == 0) {
            throw full;
        }
        long growthBytes = Math.min(bytes, limitBytes + extraBytes - shelves.usedBytes());
        if (DiskSpace.of(directory).shortOf(growthBytes) > 0) {
            deleteDownTo(limitBytes - bytes, before);
            return writing.run(limitBytes);
        }
        T written;
        try {
            written = writing.run(limitBytes + extraBytes);
        } catch (StoreFullException still) {
            throw full; // It names the limit that was set.
        }
        deleteDownTo(limitBytes, expendable.get().stream().filter(before::contains).toList());
        return written;
    }

    /// {@return about what these take} A job's checkpoints share their chunks.
    private long share(List<Kept> some) {
        Map<Long, Long> ofJob = new HashMap<>();
        shelves.all().forEach(one -> ofJob.merge(one.origin().jobId(), one.bytes(), Long::sum));
        double bytes = 0;
        for (Kept one : some) {
            long job = one.origin().jobId();
            bytes +=
                    (double) shelves.usedBytes(job)
                            * one.bytes()
                            / Math.max(1, ofJob.getOrDefault(job, 0L));
        }
        return (long) bytes;
    }

    private void deleteDownTo(long goalBytes, List<Kept> order) throws IOException {
        for (Kept one : order) {
            if (shelves.usedBytes() <= goalBytes) {
                return;
            }
            shelves.drop(one.origin().jobId(), List.of(one));
            if (!shelves.all().contains(one)) {
                LOG.warn(
                        "job {}: deleted the stored checkpoint of step {} early, because the store has reached nodeCheckpoints",
                        one.origin().jobId(),
                        one.origin().step());
            }
        }
    }
}
