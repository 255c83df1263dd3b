package io.stoker.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.EarlyDeletions;
import io.stoker.model.edge.FileTree;
import io.stoker.model.edge.Frames;
import io.stoker.testing.FileDamage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class UploadStoreTest {
    private static final int MIB = 1 << 20;

    /// As if every upload were old.
    private static final long EXPIRED = -60_000;

    private Path folder;
    private Optional<Set<UploadStore.Key>> needed = Optional.of(Set.of());

    private record Sent(UploadStore.Key key, long bytes) {}

    @BeforeEach
    void create(@TempDir Path data) throws IOException {
        folder = Files.createDirectory(data.resolve("uploads"));
    }

    private UploadStore store() {
        return new UploadStore(
                folder, new UploadStore.Limits(12L * MIB, 16L * MIB, 24L * MIB), () -> needed);
    }

    private static byte[] random(int seed, int mib) {
        byte[] bytes = new byte[mib * MIB];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    static Frames connect(UploadStore store, String user) throws IOException {
        Pipe up = Pipe.open();
        Pipe down = Pipe.open();
        Thread.startVirtualThread(() -> {
            try (Frames frames = frames(up, down)) {
                try {
                    frames.write(Frames.Type.EXIT, store.receive(user, frames).id());
                } catch (IOException failed) {
                    frames.write(Frames.Type.FAILED, ArchiveReader.describe(failed));
                }
                frames.drain();
            } catch (IOException closed) {
                // The sender fails the test.
            }
        });
        return frames(down, up);
    }

    private static Frames frames(Pipe in, Pipe out) {
        return Frames.over(
                new Duplex(
                        Channels.newInputStream(in.source()),
                        Channels.newOutputStream(out.sink()),
                        out.sink()));
    }

    private static Sent send(UploadStore store, String user, byte[]... parts) throws IOException {
        try (Frames frames = connect(store, user)) {
            ChunkSender sender = new ChunkSender(frames);
            ChunkOutput out = new ChunkOutput(sender);
            for (byte[] part : parts) {
                out.write(part);
            }
            return new Sent(new UploadStore.Key(user, out.finish()), sender.sentBytes());
        }
    }

    private List<Path> files() throws IOException {
        return FileTree.files(folder);
    }

    @Test
    void onlyChangedChunksAreSentAgainAlsoAfterARestart() throws IOException {
        byte[] bytes = random(1, 10);
        Sent first = send(store(), "ada", bytes);
        assertThat(first.bytes()).isGreaterThan(bytes.length);
        assertThat(send(store(), "ada", bytes).bytes()).isLessThan(bytes.length / 1_000);
        assertThat(send(store(), "ada", new byte[77], bytes).bytes()).isLessThan(2L * MIB);
        assertThat(store().open(first.key())).hasBinaryContent(bytes);
    }

    @Test
    void aCopyForAnotherUserOutlivesTheOriginal() throws IOException {
        byte[] bytes = random(1, 5);
        UploadStore store = store();
        UploadStore.Key original = send(store, "ada", bytes).key();
        var copy = new UploadStore.Key("bob", original.id());

        store.copy(original, "bob");
        needed = Optional.of(Set.of(copy));
        store.sweep(EXPIRED);

        assertThat(store.touch(original)).isFalse();
        assertThat(store.open(copy)).hasBinaryContent(bytes);
    }

    @Test
    void aBufferIsReusedOnlyAfterItsChunkIsSent() throws IOException {
        var store = new UploadStore(folder, UploadStore.Limits.DEFAULT, () -> needed);
        byte[] bytes = random(1, 40);
        assertThat(store.open(send(store, "ada", bytes).key())).hasBinaryContent(bytes);
    }

    @Test
    void aHashOpensNothingOfAnotherUser() throws IOException {
        UploadStore store = store();
        Sent ada = send(store, "ada", random(1, 2));
        assertThat(store.touch(new UploadStore.Key("bob", ada.key().id()))).isFalse();
        assertThat(send(store, "bob", random(1, 2)).bytes()).isEqualTo(ada.bytes());
    }

    @Test
    void aStalledTransferIsClosed() throws IOException {
        try (Frames frames = connect(store(), "ada")) {
            frames.closeAfter(Duration.ofMillis(20));
            assertThatThrownBy(frames::read).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aChunkMustMatchItsHash() throws IOException {
        try (Frames frames = connect(store(), "ada")) {
            ChunkSender sender = new ChunkSender(frames);
            sender.add("0".repeat(64), () -> ByteBuffer.allocate(9));
            assertThatThrownBy(sender::finish).hasMessageContaining("does not match");
        }
        assertThat(files()).isEmpty();
    }

    @Test
    void anUploadStaysWhileItIsNeededOrThatIsUnknown() throws IOException {
        UploadStore store = store();
        Sent kept = send(store, "ada", random(1, 3));
        Sent other = send(store, "ada", random(1, 3), random(2, 1));
        needed = Optional.empty();
        store.sweep(EXPIRED);
        assertThat(store.touch(other.key())).isTrue();
        needed = Optional.of(Set.of(kept.key()));
        store.sweep(EXPIRED);
        assertThat(store.touch(other.key())).isFalse();
        assertThat(store.open(kept.key())).hasBinaryContent(random(1, 3));
        needed = Optional.of(Set.of());
        store.sweep(EXPIRED);
        assertThat(files()).isEmpty();
    }

    @Test
    void limitsHoldAndOldUploadsMakeRoom() throws IOException {
        UploadStore store = store();
        assertThatThrownBy(() -> send(store, "ada", new byte[13 * MIB]))
                .hasMessageContaining("at most 12 MiB");
        send(store, "ada", random(1, 10));
        assertThatThrownBy(() -> send(store, "ada", random(2, 10)))
                .hasMessageContaining("one user may take 16 MiB");
        assertThatThrownBy(() -> send(store, "bob", random(3, 10)))
                .hasMessageContaining("together may take 24 MiB");
        for (Path file : files()) {
            Files.setLastModifiedTime(
                    file,
                    FileTime.fromMillis(
                            System.currentTimeMillis() - 2 * UploadStore.MIN_KEEP_MILLIS));
        }
        assertThat(store.touch(send(store, "bob", random(3, 10)).key())).isTrue();
    }

    @Test
    void aUserAtHerLimitLosesOnlyHerOwnOldestUpload() throws IOException {
        UploadStore store = store();
        List<UploadStore.Key> keys =
                List.of(
                        send(store, "bob", random(1, 2)).key(),
                        send(store, "ada", random(2, 7)).key(),
                        send(store, "ada", random(3, 7)).key());
        long old = System.currentTimeMillis() - 3 * UploadStore.MIN_KEEP_MILLIS;
        for (Path file : files()) {
            file.toFile().setLastModified(old);
        }
        store.list(keys.getLast()).toFile().setLastModified(old + UploadStore.MIN_KEEP_MILLIS);

        var early = new EarlyDeletions(folder.getParent());
        assertThat(early.times()).isEmpty();

        send(store, "ada", random(4, 4));

        assertThat(early.times()).containsOnlyKeys("uploads");
        assertThat(keys)
                .map(key -> !store.filesOf(key).isEmpty())
                .containsExactly(true, false, true);
    }

    @Test
    void theUploadOfAJobThatFailedOnFridayIsThereOnMonday() throws IOException {
        UploadStore store = store();
        UploadStore.Key key = send(store, "ada", random(1, 1)).key();
        for (Path file : files()) {
            file.toFile().setLastModified(System.currentTimeMillis() - 65 * 3_600_000L);
        }

        store.sweep(UploadStore.KEEP_MILLIS);

        assertThat(store.filesOf(key)).isNotEmpty();
    }

    @Test
    void theCodeOfAResultStaysAtAnyAgeAndGoesLastInAFullStore() throws IOException {
        var ofResults = new HashSet<UploadStore.Key>();
        var store = new UploadStore(folder, store().limits(), () -> needed, () -> ofResults);
        UploadStore.Key code = send(store, "ada", random(1, 6)).key();
        ofResults.add(code);
        age(100 * UploadStore.KEEP_MILLIS);
        UploadStore.Key unused = send(store, "ada", random(2, 6)).key();
        age(2 * UploadStore.MIN_KEEP_MILLIS);

        store.sweep(UploadStore.KEEP_MILLIS);
        send(store, "ada", random(3, 6));

        assertThat(store.filesOf(code)).isNotEmpty();
        assertThat(store.filesOf(unused)).isEmpty();

        send(store, "ada", random(4, 6));

        assertThat(store.filesOf(code)).isEmpty();
    }

    private void age(long millis) throws IOException {
        for (Path file : files()) {
            file.toFile().setLastModified(file.toFile().lastModified() - millis);
        }
    }

    @Test
    void chunksThatAreStillBeingWrittenCountAfterASweep() throws IOException {
        UploadStore store = store();
        Path own = Files.createDirectory(folder.resolve("ada"));
        store.reserve(own.resolve("first"), 10L * MIB);

        assertThatThrownBy(() -> store.reserve(own.resolve("second"), 10L * MIB))
                .hasMessageContaining("one user may take 16 MiB");
    }

    @ParameterizedTest
    @EnumSource(names = {"FLIP", "TRUNCATE", "ZERO_BLOCK", "DELETE"})
    void noDamagedFileIsServedOrBackedUp(FileDamage damage) throws IOException {
        UploadStore store = store();
        byte[] bytes = random(1, 2);
        UploadStore.Key key = send(store, "ada", bytes).key();
        for (Path file : store.filesOf(key)) {
            damage.apply(file, file, new Random(1));
            assertThat(store.filesOf(key)).isEmpty();
            assertThatThrownBy(() -> store.open(key).readAllBytes())
                    .hasMessageContaining(file.toString());
            assertThat(store.touch(key)).isFalse();
            assertThat(store.open(send(store, "ada", bytes).key()).readAllBytes()).isEqualTo(bytes);
        }
    }

    @Test
    void aDamagedUploadIsReceivedAgain() throws IOException {
        UploadStore store = store();
        byte[] bytes = {1, 2, 3};
        Sent sent = send(store, "ada", bytes);
        for (Path file : files()) {
            if (file.endsWith(UploadStore.hash(bytes))) {
                Files.writeString(file, "odd");
            }
        }
        assertThatThrownBy(() -> store.open(sent.key()).readAllBytes())
                .hasMessageContaining("damaged");
        assertThat(store.open(send(store, "ada", bytes).key())).hasBinaryContent(bytes);
    }
}
