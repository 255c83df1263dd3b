package io.stoker.server.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StepFilterTest {

    private long passed;
    private long step;
    private final StepFilter clock =
            new StepFilter(() -> Instant.ofEpochMilli(passed + step), () -> passed * 1_000_000);

    @ParameterizedTest
    @ValueSource(longs = {86_400_000, -86_400_000})
    void aStepCountsOnlyWhenItLasts(long size) {
        for (long next : new long[] {size, size, 0, size, size}) {
            step = next;
            passed += 600_000;
            assertThat(clock.millis()).isEqualTo(passed);
        }
        passed += 600_000;
        assertThat(clock.millis()).isEqualTo(passed + size);
    }

    @Test
    void noReaderWaitsForAnother() {
        Phaser readers = new Phaser(1);
        StepFilter shared = new StepFilter(() -> Instant.EPOCH, readers::arriveAndAwaitAdvance);
        // From now on a reading ends only when a second one has begun.
        readers.register();

        var first = CompletableFuture.supplyAsync(shared::millis, Thread::startVirtualThread);
        var second = CompletableFuture.supplyAsync(shared::millis, Thread::startVirtualThread);

        assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(Duration.ofSeconds(30));
    }
}
