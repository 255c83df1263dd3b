package io.stoker.agent.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.os.Trees;
import io.stoker.agent.store.chunk.ChunkSizes;
import io.stoker.agent.store.disk.Disk;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The machine loses its power at many different moments while checkpoints are written and old ones
/// deleted.
@Slow
class PowerLossTest {
    private static final StoreSettings TINY =
            new StoreSettings(
                    new ChunkSizes(32, 128, 512),
                    1,
                    1,
                    2_000,
                    new Retention(1, 1_000, Long.MAX_VALUE));
    private static final int CHECKPOINTS = 3;
    private static final long NEVER = Long.MAX_VALUE;

    /// Not a divisor of anything, so that the cuts fall everywhere.
    private static final int BYTES_BETWEEN_CUTS = 101;

    @TempDir Path directory;

    private CheckpointStore open(Disk disk) throws IOException {
        return new CheckpointStore(
                disk, directory.resolve("store"), TINY, Thread::new, InstantSource.system());
    }

    private Path checkpoint(int number) {
        return directory.resolve("step-" + number);
    }

    /// Each differs from the last one in a third of its bytes.
    private void writeCheckpoints() throws IOException {
        byte[] bytes = new byte[6_000];
        Random random = new Random(3);
        random.nextBytes(bytes);
        for (int number = 1; number <= CHECKPOINTS; number++) {
            byte[] fresh = new byte[2_000];
            random.nextBytes(fresh);
            System.arraycopy(fresh, 0, bytes, number % 3 * 2_000, fresh.length);
            Files.write(checkpoint(number), bytes);
        }
    }

    /// {@return the checkpoints that the store said it had}
    private List<Long> work(CheckpointStore store) {
        List<Long> acknowledged = new ArrayList<>();
        try {
            for (int number = 1; number <= CHECKPOINTS; number++) {
                store.take(Origin.whole(7, 1, 0, number), checkpoint(number), "step-" + number);
                acknowledged.add((long) number);
                store.tidy();
            }
        } catch (IOException noPower) {
            return acknowledged;
        }
        return acknowledged;
    }

    /// {@return whether the power was lost before everything was done}
    private boolean lose(long bytesLeft, long operationsLeft, FragileDisk.Loss loss)
            throws IOException {
        Trees.delete(Files.createDirectories(directory.resolve("store")));
        FragileDisk disk = new FragileDisk(directory.resolve("trash"), bytesLeft, operationsLeft);
        List<Long> acknowledged = List.of();
        try {
            acknowledged = work(open(disk));
        } catch (IOException noPowerAtOpening) {
            // Nothing was acknowledged.
        }
        disk.restart(loss);
        check("%s lost after %d or %d".formatted(loss, bytesLeft, operationsLeft), acknowledged);
        return disk.isOff();
    }

    @Test
    void whatWasAcknowledgedIsWholeWhereverWritingStops() throws IOException {
        writeCheckpoints();
        int cuts = 0;
        while (lose((long) cuts * BYTES_BETWEEN_CUTS, NEVER, FragileDisk.Loss.values()[cuts % 4])) {
            cuts++;
        }
        assertThat(cuts).isGreaterThan(100);
    }

    @Test
    void whatWasAcknowledgedIsWholeBetweenAnyTwoOperations() throws IOException {
        writeCheckpoints();
        for (FragileDisk.Loss loss : FragileDisk.Loss.values()) {
            int cuts = 0;
            while (lose(NEVER, cuts, loss)) {
                cuts++;
            }
            assertThat(cuts).isGreaterThan(20);
        }
    }

    private void check(String when, List<Long> acknowledged) throws IOException {
        CheckpointStore store = open(new FragileDisk(directory.resolve("trash"), NEVER, NEVER));
        List<Kept> kept = store.kept(7);
        if (!acknowledged.isEmpty()) {
            assertThat(kept.getLast().origin().step())
                    .as(when)
                    .isGreaterThanOrEqualTo(acknowledged.getLast());
        }
        Path restored = directory.resolve("restored");
        for (Kept one : kept) {
            Trees.delete(Files.createDirectories(restored));
            Files.createDirectories(restored);
            Path file = store.restore(List.of(one.id()), restored);
            assertThat(Files.mismatch(file, checkpoint((int) one.origin().step())))
                    .as(when)
                    .isEqualTo(-1);
        }
        Taken next = store.take(Origin.whole(7, 2, 0, 1), checkpoint(1), "step-1");
        assertThat(store.kept(7).getLast()).as(when).isEqualTo(next.kept());
    }
}
