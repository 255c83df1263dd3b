package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ChunkIndex;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.store.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/// Gives back the room of chunks that no manifest of a job names any more. Packs never change: one
/// that is mostly dead is deleted once what is left of it is in a new one. Nobody else may use the
/// job's chunks meanwhile.
final class Compaction {

    /// More packs than this, and the smaller half of them become one.
    private static final int MOST_PACKS = 64;

    private final Disk disk;
    private final Path directory;
    private final JobChunks chunks;
    private final double minLiveRatio;

    /// @param thorough whether packs that are only a little dead are rewritten too
    Compaction(Disk disk, Path directory, JobChunks chunks, boolean thorough) {
        this.minLiveRatio = thorough ? 0.98 : 0.5;
        this.disk = disk;
        this.directory = directory;
        this.chunks = chunks;
    }

    private record Fill(int pack, long bytes, long liveBytes) {}

    /// Does all of it.
    ///
    /// @param manifests all that the job has
    void run(List<Manifest> manifests) throws IOException {
        ChunkIndex index = chunks.index();
        BitSet live = new BitSet(index.size());
        for (Manifest manifest : manifests) {
            manifest.read((id, _) -> {
                int entry = index.find(id);
                if (entry >= 0) {
                    live.set(entry);
                }
            });
        }
        List<Fill> doomed = doomed(live);
        BitSet packs = new BitSet();
        doomed.forEach(fill -> packs.set(fill.pack()));
        rescue(live, packs);
        List<Path> files = chunks.packs();
        for (Fill fill : doomed) {
            disk.delete(files.get(fill.pack()));
        }
        if (!doomed.isEmpty()) {
            disk.forceDirectory(directory);
        }
    }

    private List<Fill> doomed(BitSet live) throws IOException {
        List<Path> files = chunks.packs();
        long[] liveBytes = new long[files.size()];
        for (int entry = live.nextSetBit(0); entry >= 0; entry = live.nextSetBit(entry + 1)) {
            ChunkIndex.Place place = chunks.index().place(entry);
            liveBytes[place.pack()] += place.storedLength();
        }
        List<Fill> doomed = new ArrayList<>();
        List<Fill> others = new ArrayList<>();
        for (int pack = 0; pack < liveBytes.length; pack++) {
            Fill fill = new Fill(pack, Files.size(files.get(pack)), liveBytes[pack]);
            (fill.liveBytes() < minLiveRatio * fill.bytes() ? doomed : others).add(fill);
        }
        if (others.size() > MOST_PACKS) {
            others.sort(Comparator.comparingLong(Fill::bytes));
            doomed.addAll(others.subList(0, others.size() / 2));
        }
        return doomed;
    }

    /// Copies the live chunks of some packs into a new one. A damaged one stays behind.
    private void rescue(BitSet live, BitSet packs) throws IOException {
        ChunkIndex index = chunks.index();
        BitSet rescued = new BitSet();
        live.stream().filter(entry -> packs.get(index.place(entry).pack())).forEach(rescued::set);
        if (rescued.isEmpty()) {
            return;
        }
        try (ChunkReader reader = new ChunkReader(chunks);
                Pack.Writer pack = chunks.newPack()) {
            for (int entry : rescued.stream().toArray()) {
                ContentId id = index.id(entry);
                int length = index.place(entry).length();
                try {
                    pack.add(id, reader.stored(id, length), length);
                } catch (MissingChunkException damaged) {
                    // The reader has written that down; a peer may have it.
                }
            }
            pack.publish();
        }
    }
}
