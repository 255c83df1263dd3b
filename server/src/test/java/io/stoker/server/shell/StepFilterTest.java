package io.stoker.server.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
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
}
