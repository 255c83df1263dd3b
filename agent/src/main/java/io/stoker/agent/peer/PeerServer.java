package io.stoker.agent.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.stoker.agent.store.CheckpointStore;
import io.stoker.agent.store.ChunkSource;
import io.stoker.agent.store.MissingChunkException;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.protocol.proto.CheckpointPeersGrpc;
import io.stoker.protocol.proto.ManifestBytes;
import io.stoker.protocol.proto.ReadChunksRequest;
import io.stoker.protocol.proto.ReadManifestRequest;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.StoredChunks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands this node's checkpoints and results to other nodes of the cluster, and takes nothing from
/// them.
public final class PeerServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

    /// A request names chunks; nobody needs to send more.
    private static final int MOST_REQUEST_BYTES = 1 << 18;

    private static final int MOST_CALLS = 16;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final CheckpointStore store;
    private final Results results;
    private final Server server;
    private final String host;
    private final Consumer<ContentId> incomplete;
    private final Map<Key, Lent> lent = new HashMap<>();

    /// Opens a sealed result, without blocking.
    public interface Results {
        ChunkSource lend(ResultFolder folder);
    }

    /// @param result empty for a checkpoint
    private record Key(ContentId id, Optional<ResultFolder> result) {}

    /// A checkpoint that stays open between requests, because finding its chunks takes a while.
    private static final class Lent {
        private final ChunkSource loan;
        private int readers;
        private long idleSince;

        Lent(ChunkSource loan) {
            this.loan = loan;
        }
    }

    private interface Reading<T> {
        T read(ChunkSource loan, ContentId id) throws IOException;
    }

    private PeerServer(
            CheckpointStore store,
            Results results,
            String host,
            PeerSecret secret,
            Consumer<ContentId> incomplete)
            throws IOException {
        this.incomplete = incomplete;
        this.store = store;
        this.results = results;
        this.host = host;
        this.server =
                secret.guard(NettyServerBuilder.forAddress(new InetSocketAddress(host, 0)))
                        .executor(Executors.newVirtualThreadPerTaskExecutor())
                        .maxInboundMessageSize(MOST_REQUEST_BYTES)
                        .maxConcurrentCallsPerConnection(MOST_CALLS)
                        .addService(new Service())
                        .build()
                        .start();
    }

    /// Listens on a port that is free.
    ///
    /// @param host the address on which this node is reached, and the only one listened on
    /// @param incomplete hears of checkpoints of which something could not be read; from any thread
    public static PeerServer start(
            CheckpointStore store,
            Results results,
            String host,
            PeerSecret secret,
            Consumer<ContentId> incomplete)
            throws IOException {
        return new PeerServer(store, results, host, secret, incomplete);
    }

    /// {@return where others reach it, host:port}
    public String endpoint() {
        return host + ":" + server.getPort();
    }

    /// Closes what nobody has read for a while.
    public void closeIdle() {
        List<Lent> idle = new ArrayList<>();
        long now = System.nanoTime();
        synchronized (lent) {
            lent.values()
                    .removeIf(one -> {
                        boolean over = one.readers == 0 && now - one.idleSince > IDLE_NANOS;
                        return over && idle.add(one);
                    });
        }
        idle.forEach(PeerServer::close);
    }

    private static void close(Lent one) {
        try {
            one.loan.close();
        } catch (IOException harmless) {
            LOG.debug("a checkpoint that was read could not be closed", harmless);
        }
    }

    private <T> T read(ByteString checkpoint, Optional<ResultFolder> result, Reading<T> reading)
            throws IOException {
        ContentId id = id(checkpoint);
        var key = new Key(id, result);
        Lent one;
        synchronized (lent) {
            Lent open = lent.get(key);
            one =
                    open != null
                            ? open
                            : new Lent(
                                    result.isPresent()
                                            ? results.lend(result.get())
                                            : store.lend(id));
            lent.put(key, one);
            one.readers++;
        }
        try {
            return reading.read(one.loan, id);
        } catch (MissingChunkException missing) {
            incomplete.accept(id);
            throw missing;
        } finally {
            synchronized (lent) {
                one.readers--;
                one.idleSince = System.nanoTime();
            }
        }
    }

    private static ContentId id(ByteString bytes) throws IOException {
        if (bytes.size() != ContentId.BYTES) {
            throw new IOException("expected an id of 32 bytes, found " + bytes.size());
        }
        return ContentId.read(bytes.asReadOnlyByteBuffer());
    }

    private final class Service extends CheckpointPeersGrpc.CheckpointPeersImplBase {

        @Override
        public void readManifest(
                ReadManifestRequest request, StreamObserver<ManifestBytes> answer) {
            answer(
                    answer,
                    () -> {
                        byte[] bytes =
                                read(
                                        request.getCheckpoint(),
                                        Optional.empty(),
                                        ChunkSource::manifest);
                        return ManifestBytes.newBuilder()
                                .setManifest(UnsafeByteOperations.unsafeWrap(bytes))
                                .build();
                    });
        }

        @Override
        public void readChunks(ReadChunksRequest request, StreamObserver<StoredChunks> answer) {
            answer(
                    answer,
                    () -> {
                        ByteBuffer names = request.getChunks().asReadOnlyByteBuffer();
                        List<ContentId> ids = new ArrayList<>();
                        while (names.remaining() >= ContentId.BYTES
                                && ids.size() <= ChunkSource.MOST_ASKED) {
                            ids.add(ContentId.read(names));
                        }
                        StoredChunks.Builder chunks = StoredChunks.newBuilder();
                        read(
                                        request.getCheckpoint(),
                                        Optional.of(request.getResult())
                                                .filter(_ -> request.hasResult()),
                                        (loan, id) -> loan.chunks(id, ids))
                                .forEach(one ->
                                        chunks.addStored(UnsafeByteOperations.unsafeWrap(one)));
                        return chunks.build();
                    });
        }

        private interface Work<T> {
            T run() throws IOException;
        }

        private <T> void answer(StreamObserver<T> to, Work<T> work) {
            try {
                to.onNext(work.run());
                to.onCompleted();
            } catch (MissingChunkException missing) {
                to.onError(Status.NOT_FOUND.withDescription(missing.getMessage()).asException());
            } catch (IOException refused) {
                to.onError(
                        Status.FAILED_PRECONDITION
                                .withDescription(refused.getMessage())
                                .asException());
            }
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
        synchronized (lent) {
            lent.values().forEach(PeerServer::close);
            lent.clear();
        }
    }
}
