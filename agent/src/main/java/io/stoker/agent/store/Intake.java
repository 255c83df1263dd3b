package io.stoker.agent.store;

import com.google.protobuf.ByteString;
import io.stoker.agent.store.chunk.ChunkCodec;
import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.chunk.Chunker;
import io.stoker.agent.store.chunk.ContentHash;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.store.disk.Opening;
import io.stoker.protocol.proto.CheckpointEntry;
import io.stoker.protocol.proto.CheckpointFile;
import io.stoker.protocol.proto.CheckpointPiece;
import io.stoker.protocol.proto.FileStamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/// Reads the files of a checkpoint and puts those chunks into new packs that the job does not have
/// yet. Long files are cut into pieces, which several threads read, each with a pack of its own.
final class Intake {

    /// The usual length of a piece. After an insertion, each piece costs up to two chunks that are
    /// only new because pieces begin where they begin.
    static final long PIECE_BYTES = 64 << 20;

    private static final int BUFFER_CHUNKS = 8;

    private final JobChunks chunks;
    private final StoreSettings settings;
    private final ChunkSizes sizes;
    private final Lanes lanes;
    private final Room room;
    private final Opening opening;
    private final LongAdder readBytes = new LongAdder();
    private final LongAdder newBytes = new LongAdder();

    /// @param sizes how long chunks shall be
    Intake(
            JobChunks chunks,
            StoreSettings settings,
            ChunkSizes sizes,
            Lanes lanes,
            Room room,
            Opening opening) {
        this.opening = opening;
        this.chunks = chunks;
        this.settings = settings;
        this.sizes = sizes;
        this.lanes = lanes;
        this.room = room;
    }

    private record Stretch(Path file, long from, long length) {}

    /// {@return bytes of files that were read}
    long readBytes() {
        return readBytes.sum();
    }

    /// {@return bytes of files that the job's chunks lacked}
    long newBytes() {
        return newBytes.sum();
    }

    /// Reads what a survey found.
    ///
    /// @param before files of the last checkpoint, which need not be read again
    /// @return the entries of the manifest; all their chunks are on the disk
    List<CheckpointEntry> read(Path root, Survey survey, Map<FileStamp, CheckpointFile> before)
            throws IOException {
        List<Stretch> stretches = new ArrayList<>();
        for (Survey.Found found : survey.found()) {
            if (found.kind() instanceof Survey.Kind.Plain(long size, FileStamp stamp)
                    && !before.containsKey(stamp)) {
                Path file = found.path().isEmpty() ? root : root.resolve(found.path());
                for (long from = 0; from < size; from += settings.pieceBytes()) {
                    long length = Math.min(settings.pieceBytes(), size - from);
                    stretches.add(new Stretch(file, from, length));
                }
            }
        }
        CheckpointPiece[] pieces = new CheckpointPiece[stretches.size()];
        lanes.run(pieces.length, () -> new Lane(stretches, pieces));
        return entries(survey, before, List.of(pieces));
    }

    private List<CheckpointEntry> entries(
            Survey survey, Map<FileStamp, CheckpointFile> before, List<CheckpointPiece> pieces) {
        List<CheckpointEntry> entries = new ArrayList<>();
        int next = 0;
        for (Survey.Found found : survey.found()) {
            CheckpointEntry.Builder entry =
                    CheckpointEntry.newBuilder().setPath(found.path()).setMode(found.mode());
            switch (found.kind()) {
                case Survey.Kind.Folder() -> entry.setDirectory(true);
                case Survey.Kind.Link(String to) -> entry.setLink(to);
                case Survey.Kind.Plain(long size, FileStamp stamp) -> {
                    CheckpointFile known = before.get(stamp);
                    if (known != null) {
                        entry.setFile(known);
                    } else {
                        int count = (int) Math.ceilDiv(size, settings.pieceBytes());
                        entry.setFile(
                                CheckpointFile.newBuilder()
                                        .setSize(size)
                                        .setStamp(stamp)
                                        .addAllPieces(pieces.subList(next, next + count)));
                        next += count;
                    }
                }
            }
            entries.add(entry.build());
        }
        return entries;
    }

    /// One thread's buffers and pack.
    private final class Lane implements Lanes.Lane {
        private final List<Stretch> stretches;
        private final CheckpointPiece[] pieces;
        private final Chunker chunker = new Chunker(sizes);
        private final ContentHash hash = new ContentHash();
        private final ChunkCodec codec = new ChunkCodec(settings.level(), sizes.most());
        private final byte[] buffer = new byte[BUFFER_CHUNKS * sizes.most()];
        private final ByteBuffer id = ByteBuffer.allocate(ContentId.BYTES);
        private Optional<Pack.Writer> pack = Optional.empty();

        Lane(List<Stretch> stretches, CheckpointPiece[] pieces) {
            this.stretches = stretches;
            this.pieces = pieces;
        }

        @Override
        public void take(int task) throws IOException {
            Stretch stretch = stretches.get(task);
            try (FileChannel file = opening.open(stretch.file())) {
                pieces[task] = cut(file, stretch.from(), stretch.length());
            }
            readBytes.add(stretch.length());
        }

        private CheckpointPiece cut(FileChannel file, long at, long length) throws IOException {
            CheckpointPiece.Builder piece = CheckpointPiece.newBuilder();
            ByteString.Output ids = ByteString.newOutput();
            int most = sizes.most();
            int from = 0;
            int to = 0;
            long read = 0;
            while (from < to || read < length) {
                if (to - from < most && read < length) {
                    System.arraycopy(buffer, from, buffer, 0, to - from);
                    to -= from;
                    from = 0;
                    int more = (int) Math.min(buffer.length - to, length - read);
                    Pack.readFully(file, at + read, ByteBuffer.wrap(buffer, to, more));
                    to += more;
                    read += more;
                }
                int end = chunker.end(buffer, from, to);
                keep(from, end - from).write(id.clear());
                ids.write(id.array());
                piece.addSizes(end - from);
                from = end;
            }
            return piece.setChunks(ids.toByteString()).build();
        }

        private ContentId keep(int from, int length) throws IOException {
            ContentId name = hash.of(buffer, from, length);
            if (!chunks.has(name)) {
                if (pack.isEmpty()) {
                    pack = Optional.of(chunks.newPack());
                }
                ByteBuffer stored = codec.pack(buffer, from, length);
                newBytes.add(length);
                room.take(stored.remaining());
                chunks.index().add(name, pack.get().add(name, stored, length));
            }
            return name;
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
