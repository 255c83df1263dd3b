package io.stoker.agent.store;

import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.chunk.ContentId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A checkpoint of this node while others read it. Its packs stay open, so it can be read to its
/// end even where it is deleted meanwhile. Safe for use by several threads.
public final class Loan implements ChunkSource {
    private final JobChunks chunks;
    private final Manifest manifest;
    private final Tally tally;

    Loan(JobChunks chunks, Manifest manifest, Tally tally) {
        this.chunks = chunks;
        this.manifest = manifest;
        this.tally = tally;
    }

    /// {@return the checkpoint's id}
    public ContentId id() {
        return manifest.id();
    }

    Manifest content() {
        return manifest;
    }

    ChunkReader reader() {
        return new ChunkReader(chunks);
    }

    @Override
    public byte[] manifest(ContentId checkpoint) {
        tally.sent(manifest.bytes().length);
        return manifest.bytes();
    }

    @Override
    public List<byte[]> chunks(ContentId checkpoint, List<ContentId> wanted) throws IOException {
        if (wanted.size() > MOST_ASKED) {
            throw new IOException(
                    "expected at most %d chunks at once, found %d"
                            .formatted(MOST_ASKED, wanted.size()));
        }
        List<byte[]> found = new ArrayList<>();
        long bytes = 0;
        byte[] stored = new byte[ChunkSizes.DEFAULT.most()];
        for (ContentId id : wanted) {
            int length = chunks.storedLength(id);
            bytes += length;
            if (bytes > MOST_ASKED_BYTES && found.size() > 0) {
                throw new IOException("too many chunks were requested at once");
            }
            stored = length > stored.length ? new byte[length] : stored;
            chunks.read(id, stored);
            found.add(Arrays.copyOf(stored, length));
        }
        tally.sent(bytes);
        return found;
    }

    @Override
    public void close() throws IOException {
        chunks.close();
    }
}
