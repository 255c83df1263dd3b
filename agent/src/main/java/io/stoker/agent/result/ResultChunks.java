package io.stoker.agent.result;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.stoker.agent.store.ChunkSource;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.workdir.Directories;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.result.Manifests;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The chunks of one sealed folder, for other nodes. Only a node to which the leader has given the
/// manifest knows their hashes, so that permission covers the files too. Safe for any thread.
public final class ResultChunks implements ChunkSource {
    private final Directories directories;
    private final ResultFolder folder;

    @GuardedBy("this")
    private @Nullable Map<ContentId, FileChunk> index;

    public ResultChunks(Directories directories, ResultFolder folder) {
        this.directories = directories;
        this.folder = folder;
    }

    @Override
    public byte[] manifest(ContentId digest) throws IOException {
        throw new IOException("only the leader hands out the manifest of a result");
    }

    @Override
    public List<byte[]> chunks(ContentId digest, List<ContentId> wanted) throws IOException {
        PartFolder part = PartFolder.of(directories, folder);
        Map<ContentId, FileChunk> known = index(part, digest);
        var found = new ArrayList<byte[]>();
        long bytes = 0;
        try (var reader = new FolderReader(part::root)) {
            for (ContentId id : wanted) {
                if (!(known.get(id) instanceof FileChunk chunk)) {
                    throw new IOException("the result has no chunk " + id);
                }
                bytes += chunk.length();
                if (bytes > MOST_ASKED_BYTES) {
                    throw new IOException("too many chunks were requested at once");
                }
                found.add(reader.read(chunk));
            }
        }
        return found;
    }

    private synchronized Map<ContentId, FileChunk> index(PartFolder part, ContentId digest)
            throws IOException {
        if (index == null) {
            ResultManifest sealed =
                    PartFolder.read(part.manifest(folder.getAttempt()))
                            .filter(one -> Manifests.seal(one).digest().equals(digest.toString()))
                            .orElseThrow(
                                    () -> new IOException("this node has no result " + digest));
            var all = new HashMap<ContentId, FileChunk>();
            FileChunk.of(Manifests.files(sealed)).forEach(one -> all.putIfAbsent(one.id(), one));
            index = all;
        }
        return index;
    }
}
