package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockStepsTest {

    private static final long DAY = 86_400_000;

    private long passed;
    private long step;
    private final ClockSteps steps = new ClockSteps(() -> passed + step, () -> passed);

    @Test
    void aForwardStepExtendsRetentionUntilOlderFilesAreDue() {
        passed = DAY;
        assertThat(steps.extend(7 * DAY)).isEqualTo(7 * DAY);
        step = 30 * DAY;
        assertThat(steps.extend(7 * DAY)).isEqualTo(37 * DAY);
        assertThat(steps.extend(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
        passed = 8 * DAY + 1;
        assertThat(steps.extend(7 * DAY)).isEqualTo(7 * DAY);
        assertThat(steps.count()).isEqualTo(1);
    }

    @Test
    void filesWrittenWhileTheClockWasBehindSurviveItsCorrection() {
        step = -30 * DAY;
        assertThat(steps.extend(DAY)).isEqualTo(DAY);
        step = 0;
        assertThat(steps.extend(DAY)).isEqualTo(31 * DAY);
        assertThat(steps.count()).isEqualTo(2);
    }
}
