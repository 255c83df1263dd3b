package io.stoker.agent.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.chunk.ContentId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes' stores, one of which reads from the other.
class CopiesTest {
    private static final int MIB = 1 << 20;

    @TempDir Path directory;

    private final Random random = new Random(5);
    private CheckpointStore here;
    private CheckpointStore there;
    private Path saved;

    @BeforeEach
    void openStores() throws IOException {
        here = open("here");
        there = open("there");
        saved = Files.createDirectory(directory.resolve("saved"));
    }

    private CheckpointStore open(String name) throws IOException {
        return CheckpointStore.open(
                directory.resolve(name),
                StoreSettings.DEFAULT,
                Thread::new,
                InstantSource.system());
    }

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private Kept save(Origin origin, String name, byte[] bytes) throws IOException {
        Path file = saved.resolve(name);
        Files.createDirectories(file.getParent());
        return here.take(origin, Files.write(file, bytes), name).kept();
    }

    private void copy(Kept kept) throws IOException {
        try (Loan loan = here.lend(kept.id())) {
            assertThat(there.fetch(kept.id(), loan)).isEqualTo(kept);
        }
    }

    @Test
    void onlyWhatIsMissingIsSent() throws IOException {
        byte[] bytes = noise(3 * MIB);
        copy(save(Origin.whole(7, 1, 0, 1), "step-1", bytes));
        long first = there.traffic().received();
        System.arraycopy(noise(1_000), 0, bytes, MIB, 1_000);
        Kept second = save(Origin.whole(7, 1, 0, 2), "step-2", bytes);
        copy(second);

        assertThat(first).isBetween(3L * MIB, 3L * MIB * 101 / 100);
        assertThat(there.traffic().received() - first).isBetween(1_000L, 200_000L);
        assertThat(here.traffic().sent()).isGreaterThan(there.traffic().received());
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        assertThat(there.restore(List.of(second.id()), elsewhere)).hasBinaryContent(bytes);
    }

    @Test
    void whatAPeerChangedIsRefused() throws IOException {
        Kept kept = save(Origin.whole(7, 1, 0, 1), "step-1", noise(MIB));
        try (Loan loan = here.lend(kept.id())) {
            ChunkSource liar =
                    new ChunkSource() {
                        @Override
                        public byte[] manifest(ContentId checkpoint) {
                            return loan.manifest(checkpoint);
                        }

                        @Override
                        public List<byte[]> chunks(ContentId checkpoint, List<ContentId> chunks)
                                throws IOException {
                            List<byte[]> all = loan.chunks(checkpoint, chunks);
                            all.getLast()[0]++;
                            return all;
                        }
                    };

            assertThatThrownBy(() -> there.fetch(kept.id(), liar))
                    .hasMessageContaining("a peer sent something else for chunk");
        }
        assertThat(there.kept(7)).isEmpty();
    }

    @Test
    void whatIsDamagedHereComesFromTheOtherNode() throws IOException {
        byte[] bytes = noise(MIB);
        Kept kept = save(Origin.whole(7, 1, 0, 1), "step-1", bytes);
        copy(kept);
        try (Stream<Path> files = Files.list(directory.resolve("there/7"))) {
            Path pack = files.filter(one -> one.toString().endsWith(".pack")).findAny().get();
            byte[] stored = Files.readAllBytes(pack);
            stored[500_000]++;
            Files.write(pack, stored);
        }
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        assertThatThrownBy(() -> there.restore(List.of(kept.id()), elsewhere))
                .isInstanceOf(MissingChunkException.class);
        long before = there.traffic().received();

        copy(kept);

        assertThat(there.traffic().received() - before)
                .isBetween(1L, (long) ChunkSizes.DEFAULT.most());
        assertThat(there.restore(List.of(kept.id()), elsewhere)).hasBinaryContent(bytes);
    }

    @Test
    void partsOfTwoWorkersMakeOneDirectoryAgain() throws IOException {
        Path step = Files.createDirectory(saved.resolve("step-1"));
        Files.write(step.resolve("rank-0"), noise(100_000));
        Kept first = here.take(new Origin(7, 1, 0, 1, 0, 2), step, "step-1").kept();
        Files.write(step.resolve("rank-1"), noise(100_000));
        Files.delete(step.resolve("rank-0"));
        Kept second = here.take(new Origin(7, 1, 1, 1, 1, 2), step, "step-1").kept();
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));

        Path restored = here.restore(List.of(first.id(), second.id()), elsewhere);

        assertThat(Files.list(restored))
                .containsExactlyInAnyOrder(restored.resolve("rank-0"), restored.resolve("rank-1"));
        assertThat(restored.resolve("rank-1")).hasSameBinaryContentAs(step.resolve("rank-1"));
    }

    @Test
    void partsOfOneNameFromTwoNodesStayApart() throws IOException {
        byte[] mine = noise(100_000);
        byte[] yours = noise(100_000);
        Path file = saved.resolve("model.pt");
        Files.write(file, mine);
        Kept first = here.take(new Origin(7, 1, 0, 1, 0, 2), file, "model.pt").kept();
        Files.write(file, yours);
        Kept second = here.take(new Origin(7, 1, 1, 1, 1, 2), file, "model.pt").kept();
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));

        Path restored = here.restore(List.of(first.id(), second.id()), elsewhere);

        assertThat(restored).isEqualTo(elsewhere.resolve("model.pt")).hasBinaryContent(mine);
        assertThat(elsewhere.resolve("part-1/model.pt")).hasBinaryContent(yours);
    }

    /// Other workers may read it already.
    @Test
    void whatWasPutBackIsNotPutBackAgain() throws IOException {
        Kept kept = save(Origin.whole(7, 1, 0, 1), "run/step-1", noise(MIB));
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Path restored = here.restore(List.of(kept.id()), elsewhere);
        Object inode = Files.getAttribute(restored, "unix:ino");

        open("here").restore(List.of(kept.id()), elsewhere);

        assertThat(Files.getAttribute(restored, "unix:ino")).isEqualTo(inode);
    }
}
