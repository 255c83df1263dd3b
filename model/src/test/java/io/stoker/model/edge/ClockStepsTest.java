package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    private ClockSteps restarted(Path file, String boot) {
        var next = new ClockSteps(() -> passed + step, () -> passed);
        next.resume(file, boot);
        return next;
    }

    @Test
    void stepsBeforeAndBetweenRestartsAreKnown(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("clock"), "damaged");
        steps.resume(file, "boot");
        step = 10 * DAY;
        steps.count();
        passed = DAY;
        step = 30 * DAY;

        ClockSteps next = restarted(file, "boot");

        assertThat(next.extend(7 * DAY)).isEqualTo(37 * DAY);
        assertThat(next.forwardPast(0)).isEqualTo(30 * DAY);
        assertThat(next.forwardPast(10 * DAY)).isEqualTo(20 * DAY);
        assertThat(restarted(file, "boot").extend(7 * DAY)).isEqualTo(37 * DAY);
        assertThat(restarted(file, "next boot").extend(7 * DAY)).isEqualTo(37 * DAY);
    }

    @Test
    void aClockThatIsYearsAheadAfterARebootAgesNothing(@TempDir Path folder) {
        Path file = folder.resolve("clock");
        steps.resume(file, "first");
        passed = 50 * DAY;
        steps.extend(DAY);
        passed = 0;
        step = (50 + 3_650) * DAY;

        ClockSteps next = restarted(file, "second");
        assertThat(next.extend(400 * DAY)).isEqualTo((400 + 3_650) * DAY);
        assertThat(next.forwardPast(0)).as("it may have been downtime").isZero();
        assertThat(next.count()).isZero();

        passed = 2 * DAY;
        next.extend(DAY);
        passed = 0;
        step += 2 * DAY + 600_000;

        ClockSteps third = restarted(file, "third");
        assertThat(third.extend(400 * DAY)).isEqualTo((400 + 3_650) * DAY);
        assertThat(third.extend(DAY)).as("what was there before is due by now").isEqualTo(DAY);
    }

    @Test
    void filesWrittenWhileTheClockWasBehindSurviveItsCorrection() {
        step = -30 * DAY;
        assertThat(steps.extend(DAY)).isEqualTo(DAY);
        step = 0;
        assertThat(steps.extend(DAY)).isEqualTo(31 * DAY);
        assertThat(steps.count()).isEqualTo(2);
    }

    @Test
    void theQuestionOfANewLeaderWritesNoFile(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("clock");
        steps.resume(file, "boot");
        Files.delete(file);
        step = DAY;

        assertThat(steps.forwardPast(0)).isEqualTo(DAY);
        assertThat(file).doesNotExist();
    }
}
