package io.stoker.agent.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.account.UserFiles;
import io.stoker.agent.peer.Peer;
import io.stoker.agent.peer.PeerServer;
import io.stoker.agent.store.CheckpointStore;
import io.stoker.agent.store.ChunkSource;
import io.stoker.agent.store.StoreSettings;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.agent.workdir.Directories;
import io.stoker.protocol.net.FreePorts;
import io.stoker.protocol.proto.ResultEntry;
import io.stoker.protocol.proto.ResultFolder;
import io.stoker.protocol.proto.ResultLayer;
import io.stoker.protocol.proto.ResultManifest;
import io.stoker.protocol.proto.ResultPeer;
import io.stoker.protocol.proto.ResultRequest;
import io.stoker.protocol.result.FileStream;
import io.stoker.protocol.result.Manifests;
import io.stoker.protocol.result.MergedResult;
import io.stoker.protocol.result.ResultException;
import io.stoker.protocol.result.ResultSource;
import io.stoker.testing.Seeded;
import io.stoker.testing.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A sealed folder, its node's real server, and a reader on another node.
class RemoteFilesTest {
    private static final ResultFolder FOLDER =
            ResultFolder.newBuilder().setJobFolder("7").setRun(1).setAttempt(1).build();

    @TempDir private Path directory;

    private final PeerSecret secret = new PeerSecret(Optional.empty());
    private final AtomicLong relayedBytes = new AtomicLong();
    private final AtomicLong answersLeft = new AtomicLong(Long.MAX_VALUE);
    private NodeResults node;
    private Path outputs;
    private PeerServer server;

    /// Reads the node's disk, as the leader does through its tunnel.
    private record Leader(NodeResults node, String endpoint, AtomicLong bytes)
            implements ResultSource {
        @Override
        public ResultManifest list(ResultFolder folder, ResultRequest.Listing listing)
                throws IOException {
            return node.list(folder, listing);
        }

        @Override
        public InputStream read(ResultFolder folder, List<ResultEntry> files) throws IOException {
            bytes.addAndGet(files.stream().mapToLong(FileStream::length).sum());
            return node.read(folder, files);
        }

        @Override
        public ResultPeer locate(ResultFolder folder) {
            return ResultPeer.newBuilder().setEndpoint(endpoint).setFolder(folder).build();
        }
    }

    private record Failing(ChunkSource real, AtomicLong answersLeft) implements ChunkSource {
        @Override
        public byte[] manifest(ContentId id) throws IOException {
            return real.manifest(id);
        }

        @Override
        public List<byte[]> chunks(ContentId id, List<ContentId> chunks) throws IOException {
            if (answersLeft.decrementAndGet() < 0) {
                throw new IOException("the network is down");
            }
            return real.chunks(id, chunks);
        }
    }

    @BeforeEach
    void start() throws IOException {
        secret.set("of this cluster");
        Directories directories = Directories.below(directory.resolve("node"), "");
        node = new NodeResults(directories);
        outputs = Files.createDirectories(PartFolder.of(directories, FOLDER).outputs());
        CheckpointStore store =
                CheckpointStore.open(
                        directory.resolve("store"),
                        StoreSettings.DEFAULT,
                        Thread::new,
                        InstantSource.system());
        server =
                PeerServer.start(
                        store,
                        folder -> new Failing(new ResultChunks(directories, folder), answersLeft),
                        "127.0.0.1",
                        secret,
                        _ -> {});
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /// Empty, small and large files, with stretches of zeros and with equal chunks.
    private long write(Random random) throws IOException {
        long total = 0;
        for (int number = 0; number < 30; number++) {
            byte[] bytes =
                    new byte
                            [number % 5 == 0
                                    ? random.nextInt(2 << 20, 5 << 20)
                                    : random.nextInt(3) * 700];
            random.nextBytes(bytes);
            if (number % 10 == 0) {
                Arrays.fill(bytes, 0, 2 << 20, (byte) (number / 10));
            }
            Files.write(outputs.resolve("file" + number), bytes);
            total += bytes.length;
        }
        // The zeros of the first file do not travel.
        return total - (2 << 20);
    }

    private void copyFrom(String endpoint, ResultRequest.Listing listing) throws IOException {
        var remote = new RemoteFiles(new Leader(node, endpoint, relayedBytes), secret);
        var layers = new LinkedHashMap<ResultLayer, ResultManifest>();
        layers.put(
                ResultLayer.newBuilder().setFolder(FOLDER).build(), remote.list(FOLDER, listing));
        Path copy = Files.createTempDirectory(directory, "copy");
        new TreeCopy(copy, UserFiles.AGENT, _ -> remote, () -> {})
                .write(MergedResult.visible(layers).items(), Map.of());
        for (String name : outputs.toFile().list()) {
            assertThat(Files.mismatch(copy.resolve(name), outputs.resolve(name)))
                    .as(name)
                    .isEqualTo(-1);
        }
    }

    @Test
    void sealedFilesDoNotPassThroughTheLeader() throws IOException {
        write(new Random(1));

        copyFrom(server.endpoint(), ResultRequest.Listing.SEALED);

        assertThat(relayedBytes).hasValue(0);
    }

    @Seeded
    @Test
    void theLeaderSendsWhatAFailedPeerHasNotSent() throws IOException {
        var random = new Random(Seeds.of(3));
        long total = write(random);
        answersLeft.set(random.nextInt(8, 12));

        copyFrom(server.endpoint(), ResultRequest.Listing.SEALED);

        assertThat(relayedBytes.get()).isStrictlyBetween(0L, total);
    }

    @Test
    void nodesThatCannotReachEachOtherCopyThroughTheLeader() throws IOException {
        write(new Random(1));

        copyFrom("127.0.0.1:" + FreePorts.next(), ResultRequest.Listing.SEALED);

        assertThat(relayedBytes).hasPositiveValue();
    }

    @Test
    void filesThatAreNotSealedComeFromTheLeader() throws IOException {
        Files.writeString(outputs.resolve("log"), "step 1");

        copyFrom(server.endpoint(), ResultRequest.Listing.HASHED);

        assertThat(relayedBytes).hasValue(6);
    }

    @Test
    void aChangedByteIsFound() throws IOException {
        Files.writeString(outputs.resolve("model"), "weights");
        node.list(FOLDER, ResultRequest.Listing.SEALED);
        Files.writeString(outputs.resolve("model"), "weighds");

        assertThatThrownBy(() -> copyFrom(server.endpoint(), ResultRequest.Listing.SEALED))
                .isInstanceOfSatisfying(
                        TreeCopy.LayerFailure.class,
                        failed ->
                                assertThat(failed.failure.kind())
                                        .isEqualTo(ResultException.Kind.DAMAGED));
    }

    @Test
    void aNodeWithoutTheManifestGetsNothing() throws IOException {
        Files.writeString(outputs.resolve("model"), "weights");
        ResultManifest manifest = node.list(FOLDER, ResultRequest.Listing.SEALED);
        ContentId digest = ContentId.parse(Manifests.seal(manifest).digest());
        ContentId chunk = new FileChunk(manifest.getEntries(0), 0).id();
        byte[] buffer = new byte[Peer.BUFFER_BYTES];

        try (var peer = new Peer(server.endpoint(), secret)) {
            assertThatThrownBy(() -> peer.chunks(FOLDER, chunk, List.of(chunk), buffer))
                    .hasMessageContaining("no result");
            assertThatThrownBy(() -> peer.chunks(FOLDER, digest, List.of(digest), buffer))
                    .hasMessageContaining("no chunk");
            assertThatThrownBy(() -> peer.manifest(digest)).isInstanceOf(IOException.class);
            assertThat(peer.chunks(FOLDER, digest, List.of(chunk), buffer)).hasContent("weights");
        }
    }
}
