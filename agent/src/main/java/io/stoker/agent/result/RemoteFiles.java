package io.stoker.agent.result;

import io.stoker.agent.peer.Peer;
import io.stoker.agent.store.ChunkSource;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.model.edge.BulkInputStream;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPeer;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.ResultSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The folders on other disks. Their manifests come from the leader, which decides who may read
/// them, and sealed files come from the node that has them. For one thread.
final class RemoteFiles implements ResultSource {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteFiles.class);

    /// Requests of 1 MiB that are under way at once.
    private static final int WINDOW = 4;

    /// Then the leader is asked, before a job that waits for its input gives up its GPUs.
    private static final long PEER_SECONDS = 10;

    private final ResultSource leader;
    private final PeerSecret secret;
    private final Map<ResultFolder, String> digests = new HashMap<>();

    RemoteFiles(ResultSource leader, PeerSecret secret) {
        this.leader = leader;
        this.secret = secret;
    }

    @Override
    public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
            throws IOException {
        ResultManifest manifest = leader.list(folder, listing);
        digests.put(folder, Manifests.seal(manifest).digest());
        return manifest;
    }

    @Override
    public InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException {
        if (digests.get(folder) instanceof String digest
                && files.stream().allMatch(ResultEntry::getHashed)
                && leader.locate(folder) instanceof ResultPeer place
                && !place.getEndpoint().isEmpty()) {
            return new Chunks(place, ContentId.parse(digest), folder, FileChunk.of(files));
        }
        return leader.read(folder, files);
    }

    /// @param first the place of its first chunk among all
    private record Request(int first, byte[] buffer, Future<InputStream> answer) {}

    /// The leader sends what the peer does not: nodes may be unable to reach each other, and the
    /// leader must learn why a folder cannot be read.
    private final class Chunks extends BulkInputStream {
        private final Peer peer;
        private final ResultPeer place;
        private final ContentId digest;
        private final ResultFolder folder;
        private final List<FileChunk> chunks;
        private final Queue<Request> requests = new ArrayDeque<>();
        private final Queue<byte[]> freeBuffers = new ArrayDeque<>();
        private int requested;
        private InputStream current = InputStream.nullInputStream();

        Chunks(ResultPeer place, ContentId digest, ResultFolder folder, List<FileChunk> chunks) {
            this.peer = new Peer(place.getEndpoint(), secret);
            this.place = place;
            this.digest = digest;
            this.folder = folder;
            this.chunks = chunks;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            while (true) {
                int count = current.read(into, offset, length);
                if (count >= 0) {
                    return count;
                }
                while (requests.size() < WINDOW && requested < chunks.size()) {
                    request();
                }
                if (!(requests.poll() instanceof Request next)) {
                    return -1;
                }
                current = answer(next);
                // No request is made until all of it is read.
                freeBuffers.add(next.buffer());
            }
        }

        private void request() {
            int first = requested;
            var ids = new ArrayList<ContentId>();
            for (long bytes = 0;
                    requested < chunks.size() && ids.size() < ChunkSource.MOST_ASKED;
                    requested++) {
                bytes += chunks.get(requested).length();
                if (bytes > ChunkSource.MOST_ASKED_BYTES) {
                    break;
                }
                ids.add(chunks.get(requested).id());
            }
            byte[] buffer =
                    freeBuffers.isEmpty() ? new byte[Peer.BUFFER_BYTES] : freeBuffers.remove();
            var task = new FutureTask<>(() -> peer.chunks(place.getFolder(), digest, ids, buffer));
            Thread.startVirtualThread(task);
            requests.add(new Request(first, buffer, task));
        }

        private InputStream answer(Request request) throws IOException {
            try {
                return request.answer().get(PEER_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException failed) {
                LOG.info(
                        "job {}: its result is read through the leader: {}",
                        folder.getJobId(),
                        failed.getCause() == null ? failed : failed.getCause().getMessage());
                peer.close();
                requests.clear();
                requested = chunks.size();
                return leader.read(folder, from(request.first()));
            } catch (InterruptedException closing) {
                throw new InterruptedIOException("the agent is shutting down");
            }
        }

        private List<ResultEntry> from(int first) {
            return Stream.concat(
                            Stream.of(chunks.get(first).rest()),
                            chunks.stream()
                                    .skip(first + 1)
                                    .filter(one -> one.index() == 0)
                                    .map(FileChunk::file))
                    .toList();
        }

        @Override
        public void close() {
            peer.close();
        }
    }
}
