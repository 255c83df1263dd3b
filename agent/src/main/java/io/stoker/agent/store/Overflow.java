package io.stoker.agent.store;

import io.stoker.agent.cleanup.Deletions;
import io.stoker.agent.os.DiskSpace;
import io.stoker.model.edge.EarlyDeletions;
import io.stoker.model.edge.EarlyDeletions.Subject;
import io.stoker.model.edge.Eviction;
import io.stoker.model.edge.Eviction.Item;
import io.stoker.model.edge.Eviction.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a checkpoint into a store that is full. Only writing tells how much room it takes, so
/// while the disk has room it is written first, and then others are deleted as [Eviction] says. One
/// that does not fit costs no other.
///
/// @param expendable the checkpoints that may go; of one user and kind, in that order
record Overflow(
        Shelves shelves, Path directory, long limitBytes, Supplier<Map<Kept, Kind>> expendable) {
    private static final Logger LOG = LoggerFactory.getLogger(Overflow.class);
    private static final String WHY = "early, because the store had reached nodeCheckpoints";

    interface Writing<T> {
        /// @param limitBytes how large the store may become meanwhile
        T run(long limitBytes) throws IOException;
    }

    /// @param bytes the sizes of the checkpoint's files
    <T> T write(long bytes, Writing<T> writing, StoreFullException full) throws IOException {
        Map<Kept, Kind> before = expendable.get();
        if (before.isEmpty()) {
            throw full;
        }
        List<Item<Kept>> items = items(before);
        List<Item<Kept>> pinned = items.stream().filter(one -> one.kind() == Kind.PINNED).toList();
        long maxBytes = limitBytes + Eviction.bytes(items) - Eviction.bytes(pinned);
        DiskSpace disk = DiskSpace.of(directory);
        long usedBytes = shelves.usedBytes();
        // The files' sizes include holes and known chunks, so the disk may take it all the same.
        long roomBytes = maxBytes - disk.shortOf(maxBytes - usedBytes);
        T written;
        try {
            written = writing.run(disk.totalBytes() == 0 ? maxBytes : roomBytes);
        } catch (StoreFullException still) {
            if (roomBytes >= maxBytes || disk.totalBytes() == 0) {
                throw full; // It names the limit that was set.
            }
            deleteDownTo(limitBytes - bytes, items(before), disk.shortOf(0), false);
            return writing.run(limitBytes);
        }
        Map<Kept, Kind> after = expendable.get();
        after.keySet().retainAll(before.keySet());
        deleteDownTo(limitBytes, items(after), DiskSpace.of(directory).shortOf(0), true);
        return written;
    }

    private List<Item<Kept>> items(Map<Kept, Kind> kinds) throws IOException {
        Map<Kept, Integer> places = new HashMap<>();
        kinds.keySet().forEach(one -> places.put(one, places.size()));
        List<Item<Kept>> items = new ArrayList<>();
        for (long job : shelves.jobs()) {
            List<Kept> all = shelves.kept(job);
            if (all.isEmpty()) {
                continue;
            }
            String user = "job " + job;
            List<Map<Object, Long>> blocks =
                    Collections.nCopies(all.size(), Map.of(job, shelves.usedBytes(job)));
            try (Shelves.Shelf shelf = shelves.use(job)) {
                String named = shelf.manifest(all.getLast().id()).content().getUser();
                user = named.isEmpty() ? user : named;
                if (all.stream().anyMatch(kinds::containsKey)) {
                    blocks = JobBlocks.of(shelf, all, shelves.usedBytes(job));
                }
            } catch (MissingChunkException damagedOrGone) {
                // Then only all of the job's checkpoints together are known to free anything.
            }
            for (int i = 0; i < all.size(); i++) {
                Kept one = all.get(i);
                Kind kind = kinds.getOrDefault(one, Kind.PINNED);
                items.add(new Item<>(one, user, kind, places.getOrDefault(one, 0), blocks.get(i)));
            }
        }
        return items;
    }

    /// @param thorough whether the disk has room for rewriting packs
    private void deleteDownTo(
            long goalBytes, List<Item<Kept>> items, long lackingBytes, boolean thorough)
            throws IOException {
        // A job's first checkpoint takes room while it is written, and is no item yet.
        long otherBytes = shelves.usedBytes() - Eviction.bytes(items);
        for (Item<Kept> item : Eviction.choose(items, goalBytes - otherBytes, lackingBytes)) {
            Kept one = item.subject();
            long job = one.origin().jobId();
            if (shelves.usedBytes() <= goalBytes) {
                return;
            }
            shelves.drop(job, List.of(one), thorough);
            if (shelves.find(one.id()).isEmpty()) {
                LOG.warn(
                        "job {}: deleted the stored checkpoint of step {} of {} {}",
                        job,
                        one.origin().step(),
                        item.account(),
                        WHY);
                new EarlyDeletions(directory.resolveSibling(""))
                        .note(item.kind() == Kind.RESULT ? Subject.RESULTS : Subject.CHECKPOINTS);
                noteIfNoneIsLeft(job, WHY);
            }
        }
    }

    /// Leaves the explanation for a later attempt that finds no checkpoint.
    void noteIfNoneIsLeft(long jobId, String why) {
        if (shelves.kept(jobId).isEmpty()) {
            new Deletions(directory)
                    .note(
                            directory.resolve(Long.toString(jobId)),
                            "the job's stored checkpoints",
                            why);
        }
    }
}
