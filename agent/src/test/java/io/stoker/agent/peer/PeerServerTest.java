package io.stoker.agent.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.store.CheckpointStore;
import io.stoker.agent.store.Kept;
import io.stoker.agent.store.Origin;
import io.stoker.agent.store.StoreSettings;
import io.stoker.agent.store.chunk.ContentId;
import io.stoker.agent.trust.PeerSecret;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two stores and the network between them.
class PeerServerTest {
    @TempDir Path directory;

    private final PeerSecret secret = new PeerSecret(Optional.empty());
    private CheckpointStore store;
    private PeerServer server;

    @BeforeEach
    void start() throws IOException {
        secret.set("of this cluster");
        store = open("here");
        server =
                PeerServer.start(
                        store,
                        folder -> {
                            throw new AssertionError(folder);
                        },
                        "127.0.0.1",
                        secret,
                        _ -> {});
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private CheckpointStore open(String name) throws IOException {
        return CheckpointStore.open(
                directory.resolve(name),
                StoreSettings.DEFAULT.withLanes(2),
                Thread::new,
                InstantSource.system());
    }

    private Kept save(int length) throws IOException {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        Path file = Files.write(directory.resolve("model"), bytes);
        return store.take(Origin.whole(7, 1, 0, 1), file, "model").kept();
    }

    @Test
    void aNodeFetchesACheckpointFromAnother() throws IOException {
        Kept kept = save(5 << 20);
        CheckpointStore there = open("there");
        try (Peer peer = new Peer(server.endpoint(), secret)) {
            assertThat(there.fetch(kept.id(), peer)).isEqualTo(kept);
        }
        Path restored =
                there.restore(List.of(kept.id()), Files.createDirectory(directory.resolve("new")));

        assertThat(restored).hasSameBinaryContentAs(directory.resolve("model"));
    }

    @Test
    void whoDoesNotKnowTheSecretGetsNothing() throws IOException {
        Kept kept = save(1_000);
        PeerSecret wrong = new PeerSecret(Optional.empty());
        for (String guess : new String[] {"", "of another cluster"}) {
            wrong.set(guess);
            try (Peer peer = new Peer(server.endpoint(), wrong)) {
                assertThatThrownBy(() -> peer.manifest(kept.id()))
                        .hasMessageContaining("UNAUTHENTICATED")
                        .hasMessageContaining(
                                "expected the secret that nodes of this cluster have");
            }
        }
    }

    @Test
    void aNodeThatIsDownIsReportedInOneLine() throws IOException {
        try (Peer peer = new Peer("127.0.0.1:" + FreePorts.next(), secret)) {
            assertThatThrownBy(() -> peer.manifest(new ContentId(1, 2, 3, 4)))
                    .hasMessageContaining("Connection refused")
                    .hasMessageNotContaining("\n");
        }
    }

    @Test
    void nobodyIsLetInBeforeTheControllerNamedASecret() throws IOException {
        Kept kept = save(1_000);
        secret.set("");
        try (Peer peer = new Peer(server.endpoint(), secret)) {
            assertThatThrownBy(() -> peer.manifest(kept.id()))
                    .hasMessageContaining("UNAUTHENTICATED");
        }
    }

    @Test
    void nodesReadFromEachOtherWhileOnlyOneOfThemHasHeardTheNewLeader() throws IOException {
        Kept kept = save(1_000);
        PeerSecret other = new PeerSecret(Optional.empty());
        other.set("of this cluster");
        for (PeerSecret first : List.of(other, secret)) {
            first.set("of the new leader");
            try (Peer peer = new Peer(server.endpoint(), other)) {
                assertThat(peer.manifest(kept.id())).isNotNull();
            }
        }
    }

    @Test
    void greedyOrPointlessRequestsAreRefused() throws IOException {
        Kept kept = save(1_000);
        ContentId nobodys = new ContentId(1, 2, 3, 4);
        try (Peer peer = new Peer(server.endpoint(), secret)) {
            assertThatThrownBy(() -> peer.manifest(nobodys)).hasMessageContaining("NOT_FOUND");
            assertThatThrownBy(() -> peer.chunks(kept.id(), List.of(nobodys)))
                    .hasMessageContaining("NOT_FOUND");
            assertThatThrownBy(() -> peer.chunks(kept.id(), Collections.nCopies(5_000, nobodys)))
                    .hasMessageContaining("expected at most 4096 chunks at once");
            assertThatThrownBy(() -> peer.chunks(kept.id(), Collections.nCopies(99_000, nobodys)))
                    .hasMessageContaining("RESOURCE_EXHAUSTED");
        }
    }
}
