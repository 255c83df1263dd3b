package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ChunkCodec;
import io.stoker.agent.store.chunk.ChunkIndex;
import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.chunk.ContentHash;
import io.stoker.agent.store.chunk.ContentId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/// Brings those chunks of a checkpoint here that the job does not have yet. Each is made whole and
/// held against its name before it counts.
final class Reception {
    private final Manifest manifest;
    private final JobChunks chunks;
    private final Lanes lanes;
    private final ChunkSource source;
    private final Room room;
    private final LongAdder receivedBytes = new LongAdder();

    Reception(Manifest manifest, JobChunks chunks, Lanes lanes, ChunkSource source, Room room) {
        this.manifest = manifest;
        this.chunks = chunks;
        this.lanes = lanes;
        this.source = source;
        this.room = room;
    }

    private record Wanted(ContentId id, int length) {}

    /// {@return bytes of chunks that came}
    long receivedBytes() {
        return receivedBytes.sum();
    }

    /// Returns when all chunks are on the disk.
    void run() throws IOException {
        List<List<Wanted>> requests = requests();
        lanes.run(requests.size(), () -> new Lane(requests));
    }

    private List<List<Wanted>> requests() throws IOException {
        ChunkIndex asked = new ChunkIndex();
        List<List<Wanted>> requests = new ArrayList<>();
        List<Wanted> open = new ArrayList<>();
        long[] openBytes = {0};
        manifest.read((id, length) -> {
            if (chunks.has(id) || !asked.add(id, new ChunkIndex.Place(0, 0, 0, 0))) {
                return;
            }
            boolean full =
                    openBytes[0] + length > ChunkSource.MOST_ASKED_BYTES
                            || open.size() == ChunkSource.MOST_ASKED;
            if (full && !open.isEmpty()) {
                requests.add(List.copyOf(open));
                open.clear();
                openBytes[0] = 0;
            }
            open.add(new Wanted(id, length));
            openBytes[0] += length;
        });
        if (!open.isEmpty()) {
            requests.add(List.copyOf(open));
        }
        return requests;
    }

    /// One thread's pack.
    private final class Lane implements Lanes.Lane {
        private final List<List<Wanted>> requests;
        private final ContentHash hash = new ContentHash();
        private final ChunkCodec codec = new ChunkCodec(1, 0);
        private byte[] bytes = new byte[ChunkSizes.DEFAULT.most()];
        private Optional<Pack.Writer> pack = Optional.empty();

        Lane(List<List<Wanted>> requests) {
            this.requests = requests;
        }

        @Override
        public void take(int task) throws IOException {
            List<Wanted> wanted = requests.get(task);
            List<byte[]> came =
                    source.chunks(manifest.id(), wanted.stream().map(Wanted::id).toList());
            if (came.size() != wanted.size()) {
                throw new IOException(
                        "expected %d chunks from a peer, found %d"
                                .formatted(wanted.size(), came.size()));
            }
            for (int i = 0; i < came.size(); i++) {
                keep(wanted.get(i), came.get(i));
            }
        }

        private void keep(Wanted wanted, byte[] stored) throws IOException {
            bytes = wanted.length() > bytes.length ? new byte[wanted.length()] : bytes;
            if (stored.length <= wanted.length()) {
                codec.unpack(stored, stored.length, bytes, wanted.length());
            }
            if (stored.length > wanted.length()
                    || !hash.of(bytes, 0, wanted.length()).equals(wanted.id())) {
                throw new IOException("a peer sent something else for chunk " + wanted.id());
            }
            if (pack.isEmpty()) {
                pack = Optional.of(chunks.newPack());
            }
            receivedBytes.add(stored.length);
            room.take(stored.length);
            chunks.index()
                    .add(
                            wanted.id(),
                            pack.get().add(wanted.id(), ByteBuffer.wrap(stored), wanted.length()));
        }

        @Override
        public void finish() throws IOException {
            if (pack.isPresent()) {
                room.publish(pack.get());
            }
        }

        @Override
        public void close() throws IOException {
            codec.close();
            if (pack.isPresent()) {
                pack.get().close();
            }
        }
    }
}
