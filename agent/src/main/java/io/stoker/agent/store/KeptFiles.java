package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ContentId;
import io.stoker.model.edge.BulkInputStream;
import io.stoker.protocol.proto.CheckpointEntry;
import io.stoker.protocol.proto.CheckpointFile;
import io.stoker.protocol.proto.CheckpointPiece;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPlan;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.FileStream;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// Hands out the files of the checkpoints in a store, without putting them back on the disk.
public record KeptFiles(CheckpointStore store) implements ResultSource {

    /// {@return the parts that this store has of a checkpoint}
    public ResultPlan parts(ResultFolder checkpoint) {
        ResultPlan.Builder plan = ResultPlan.newBuilder();
        for (Kept kept : store.kept(checkpoint.getJobId())) {
            Origin origin = kept.origin();
            if (origin.epoch() == checkpoint.getEpoch() && origin.step() == checkpoint.getStep()) {
                plan.addLayersBuilder()
                        .setFolder(
                                checkpoint.toBuilder()
                                        .setDigest(kept.id().toString())
                                        .setRank(origin.rank())
                                        .setPart(origin.part())
                                        .setParts(origin.parts())
                                        .setSubmittedAt(kept.savedAtMillis()));
            }
        }
        return plan.build();
    }

    private Loan lend(ResultFolder folder) throws IOException {
        return store.lend(ContentId.parse(folder.getDigest()));
    }

    /// {@return where an entry appears: at or below the name of its checkpoint}
    private static String path(Manifest manifest, CheckpointEntry entry) {
        String name =
                manifest.content().getName().isEmpty()
                        ? "checkpoint"
                        : manifest.content().getName();
        return entry.getPath().isEmpty() ? name : name + "/" + entry.getPath();
    }

    @Override
    public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
            throws IOException {
        try (Loan loan = lend(folder)) {
            ResultManifest.Builder all = ResultManifest.newBuilder();
            for (CheckpointEntry entry : loan.content().content().getEntriesList()) {
                all.addEntriesBuilder()
                        .setPath(path(loan.content(), entry))
                        .setKind(
                                entry.hasFile()
                                        ? ResultEntry.Kind.FILE
                                        : entry.hasLink()
                                                ? ResultEntry.Kind.LINK
                                                : ResultEntry.Kind.FOLDER)
                        .setMode(entry.getMode())
                        .setTarget(entry.getLink())
                        .setSize(entry.getFile().getSize())
                        .setModifiedNanos(entry.getFile().getStamp().getModifiedNanos());
            }
            return all.build();
        }
    }

    @Override
    public InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException {
        return new Bytes(lend(folder), files.iterator());
    }

    private static final class Bytes extends BulkInputStream {
        private final Loan loan;
        private final ChunkReader reader;
        private final Iterator<ResultEntry> wanted;
        private final Map<String, CheckpointFile> files = new HashMap<>();
        private final Deque<Chunk> chunks = new ArrayDeque<>();
        private ByteBuffer piece = ByteBuffer.allocate(0);

        private record Chunk(ContentId id, int length) {}

        Bytes(Loan loan, Iterator<ResultEntry> wanted) {
            this.loan = loan;
            this.reader = loan.reader();
            this.wanted = wanted;
            for (CheckpointEntry entry : loan.content().content().getEntriesList()) {
                files.put(path(loan.content(), entry), entry.getFile());
            }
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            while (!piece.hasRemaining()) {
                if (chunks.poll() instanceof Chunk next) {
                    piece =
                            ByteBuffer.wrap(
                                    reader.read(next.id(), next.length()), 0, next.length());
                } else if (wanted.hasNext()) {
                    begin(wanted.next());
                } else {
                    return -1;
                }
            }
            int count = Math.min(length, piece.remaining());
            piece.get(into, offset, count);
            return count;
        }

        private void begin(ResultEntry entry) throws IOException {
            if (!(files.get(entry.getPath()) instanceof CheckpointFile file)) {
                throw FileStream.damaged(entry);
            }
            for (CheckpointPiece one : file.getPiecesList()) {
                Manifest.read(one, (id, length) -> chunks.add(new Chunk(id, length)));
            }
            piece = ByteBuffer.allocate(Long.BYTES).putLong(file.getSize()).flip();
        }

        @Override
        public void close() throws IOException {
            reader.close();
            loan.close();
        }
    }
}
