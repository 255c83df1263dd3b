package io.stoker.agent.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Opens a store that version 0.1.0 (commit c0a9fa77) wrote. Job 7 has steps 1 and 2, each a
/// directory with the file `model` and the link `latest`.
class ReleasedStoreTest {
    @TempDir private Path directory;
    private CheckpointStore store;

    /// Weights that 0.1.0 compressed a little, noise that it stored as it is, and zeros.
    private static byte[] model(int step) {
        Random random = new Random(1);
        ByteBuffer bytes = ByteBuffer.allocate(300_000);
        while (bytes.position() < 80_000) {
            bytes.putFloat((float) random.nextGaussian());
        }
        while (bytes.position() < 140_000) {
            bytes.putInt(random.nextInt());
        }
        return bytes.putInt(40_000, step).array();
    }

    @BeforeEach
    void unpack() throws IOException {
        try (var zip = FileSystems.newFileSystem(Path.of("src/test/resources/store-0.1.0.zip"));
                Stream<Path> entries = Files.walk(zip.getPath(""))) {
            for (Path entry : entries.skip(1).toList()) {
                Files.copy(entry, directory.resolve(entry.toString()));
            }
        }
        store =
                CheckpointStore.open(
                        directory.resolve("store"),
                        StoreSettings.DEFAULT,
                        Thread::new,
                        Instant::now);
    }

    private Path restore(Kept kept) throws IOException {
        return store.restore(List.of(kept.id()), Files.createTempDirectory(directory, "restored"));
    }

    @Test
    void itsCheckpointsRestore() throws IOException {
        assertThat(store.kept(7)).extracting(kept -> kept.origin().step()).containsExactly(1L, 2L);
        for (Kept kept : store.kept(7)) {
            assertThat(restore(kept).resolve("latest"))
                    .isSymbolicLink()
                    .hasBinaryContent(model((int) kept.origin().step()));
        }
    }

    @Test
    void aNewCheckpointSharesItsChunks() throws IOException {
        Taken taken =
                store.take(
                        Origin.whole(7, 1, 0, 3),
                        Files.write(directory.resolve("step-3"), model(2)),
                        "step-3");
        store.tidy();

        assertThat(taken.newBytes()).isZero();
        assertThat(restore(taken.kept())).hasBinaryContent(model(2));
    }
}
