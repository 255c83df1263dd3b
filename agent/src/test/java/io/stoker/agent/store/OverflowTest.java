package io.stoker.agent.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.agent.cleanup.Deletions;
import io.stoker.model.edge.EarlyDeletions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a full store deletes. Jobs below 10 are ada's, and the others bob's.
class OverflowTest {
    private static final int MIB = 1 << 20;
    private static final long LIMIT_BYTES = 21L * MIB / 2;

    @TempDir Path data;

    private final Random random = new Random(5);
    private Duration later = Duration.ZERO;
    private CheckpointStore store;

    @BeforeEach
    void open() throws IOException {
        store =
                CheckpointStore.open(
                        data.resolve("checkpoint-store"),
                        StoreSettings.DEFAULT.withRetention(new Retention(9, 60_000, LIMIT_BYTES)),
                        Thread::new,
                        () -> Instant.now().plus(later));
        store.users(origin -> origin.jobId() < 10 ? "ada" : "bob");
    }

    private byte[] noise(int mib) {
        byte[] bytes = new byte[mib * MIB];
        random.nextBytes(bytes);
        return bytes;
    }

    private void save(long job, long step, byte[] bytes) throws IOException {
        store.take(
                Origin.whole(job, 1, 0, step), Files.write(data.resolve("saved"), bytes), "saved");
    }

    private List<Long> steps(long job) {
        return store.kept(job).stream().map(one -> one.origin().step()).toList();
    }

    @Test
    void theUserWithMostLosesHisLastCheckpointAndLearnsWhy() throws IOException {
        save(1, 1, noise(3));
        for (long job = 10; job <= 12; job++) {
            save(job, 1, noise(2));
            store.jobOver(job, true);
        }
        store.jobOver(1, true);

        save(2, 1, noise(2));

        assertThat(List.of(1L, 2L, 10L, 11L, 12L))
                .filteredOn(job -> steps(job).isEmpty())
                .containsExactly(10L);
        assertThat(new EarlyDeletions(data).times()).containsOnlyKeys("results");
        assertThat(new Deletions(data.resolve("workers")).explainCheckpoints(10).orElseThrow())
                .matches(
                        "the node deleted the job's stored checkpoints at 20.*Z, early, .*nodeCheckpoints");
    }

    @Test
    void aCheckpointThatSharesItsChunksIsNotDeletedForNothing() throws IOException {
        byte[] model = noise(8);
        save(1, 1, model);
        save(1, 2, model);

        assertThatThrownBy(() -> save(10, 1, noise(4))).isInstanceOf(StoreFullException.class);

        assertThat(steps(1)).containsExactly(1L, 2L);
        assertThat(store.usedBytes()).isLessThan(LIMIT_BYTES);
        assertThat(new EarlyDeletions(data).times()).isEmpty();
    }

    @Test
    void aReplacedCheckpointGoesFirstAndGivesBackItsPartOfAPack() throws IOException {
        save(10, 1, noise(1));
        store.jobOver(10, true);
        byte[] model = noise(6);
        save(1, 1, model);
        Arrays.fill(model, 0, 2 * MIB, (byte) 0);
        save(1, 2, model);

        save(11, 1, noise(4));

        assertThat(steps(1)).containsExactly(2L);
        assertThat(steps(10)).containsExactly(1L);
        assertThat(store.usedBytes()).isLessThan(LIMIT_BYTES);
        assertThat(new EarlyDeletions(data).times()).containsOnlyKeys("checkpoints");
    }

    @Test
    void aDeletionAtItsTimeIsExplainedAndRaisesNoAlert() throws IOException {
        save(1, 1, noise(1));
        store.jobOver(1);
        later = Duration.ofMinutes(2);

        store.tidy();

        assertThat(new Deletions(data.resolve("workers")).explainCheckpoints(1).orElseThrow())
                .contains("after a job's end");
        assertThat(new EarlyDeletions(data).times()).isEmpty();
    }
}
