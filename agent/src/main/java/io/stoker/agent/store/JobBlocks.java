package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ChunkIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Measures what each checkpoint of one job holds of the disk. They share most of their chunks, so
/// a checkpoint's own size says little about what deleting it frees.
final class JobBlocks {

    private JobBlocks() {}

    /// The chunks that exactly these checkpoints of a job name, by their places in its list.
    private record Holders(long jobId, BitSet checkpoints) {}

    /// {@return for each checkpoint, bytes by a key that it shares with their other holders}
    ///
    /// @param usedBytes of the job's whole directory
    static List<Map<Object, Long>> of(Shelves.Shelf shelf, List<Kept> all, long usedBytes)
            throws IOException {
        long jobId = all.getFirst().origin().jobId();
        Map<Holders, Long> shared = new HashMap<>();
        try (JobChunks chunks = shelf.chunks()) {
            ChunkIndex index = chunks.index();
            List<BitSet> named = new ArrayList<>();
            for (Kept one : all) {
                named.add(entries(shelf.manifest(one.id()), index));
            }
            for (int entry = 0; entry < index.size(); entry++) {
                var holders = new BitSet();
                for (int i = 0; i < all.size(); i++) {
                    holders.set(i, named.get(i).get(entry));
                }
                long bytes = index.place(entry).storedLength();
                shared.merge(new Holders(jobId, holders), bytes, Long::sum);
            }
        }
        // Dead chunks and manifests are certain to go only with the job's last checkpoint.
        shared.remove(new Holders(jobId, new BitSet()));
        long restBytes = usedBytes - shared.values().stream().mapToLong(Long::longValue).sum();
        List<Map<Object, Long>> blocks = new ArrayList<>();
        all.forEach(_ -> blocks.add(new HashMap<>(Map.of(jobId, Math.max(0, restBytes)))));
        shared.forEach((holders, bytes) ->
                holders.checkpoints().stream().forEach(i -> blocks.get(i).put(holders, bytes)));
        return blocks;
    }

    private static BitSet entries(Manifest manifest, ChunkIndex index) throws IOException {
        var entries = new BitSet(index.size());
        manifest.read((id, _) -> {
            int entry = index.find(id);
            if (entry >= 0) {
                entries.set(entry);
            }
        });
        return entries;
    }
}
