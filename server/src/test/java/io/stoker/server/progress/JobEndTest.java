package io.stoker.server.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.view.JobProgress.Point;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobEndTest {
    /// @param pairs seconds and step, in turn
    private static List<Point> steps(long... pairs) {
        return IntStream.range(0, pairs.length / 2)
                .mapToObj(i -> new Point(pairs[2 * i] * 1_000, pairs[2 * i + 1], 0))
                .toList();
    }

    @Test
    void theRecentPaceCounts() {
        List<Point> steps = steps(1, 0, 100, 10, 110, 20);

        assertThat(JobEnd.lastStepAt(steps, 1, 100, 115_000)).isEqualTo(190_000);
    }

    @Test
    void silenceMovesTheEndAway() {
        assertThat(JobEnd.lastStepAt(steps(100, 10, 110, 20), 1, 100, 130_000)).isEqualTo(280_000);
    }

    @Test
    void anEarlierAttemptOrARepeatedCountSaysNothing() {
        assertThat(JobEnd.lastStepAt(steps(1, 10, 2, 20, 900, 30), 800_000, 100, 900_000)).isZero();
        assertThat(JobEnd.lastStepAt(steps(1, 10, 2, 20, 3, 1), 1, 100, 3_000)).isZero();
        assertThat(JobEnd.lastStepAt(steps(1, 10, 2, 10), 1, 100, 3_000)).isZero();
        assertThat(JobEnd.lastStepAt(steps(), 1, 100, 3_000)).isZero();
    }
}
