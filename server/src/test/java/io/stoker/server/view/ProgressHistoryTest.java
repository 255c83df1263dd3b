package io.stoker.server.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.view.JobProgress.Point;
import io.stoker.server.view.JobProgress.Series;
import io.stoker.server.view.JobProgress.StepValue;
import io.stoker.server.view.JobProgress.Words;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProgressHistoryTest {

    private final ProgressHistory history = new ProgressHistory();

    private void hear(long at, long epoch, int rank, long step) {
        Map<String, StepValue> loss = Map.of("loss", new StepValue(step, 1.0 / (step + 1)));
        history.hear(at, new Words(7, epoch, rank, step, 100, loss));
    }

    private Series series(String name) {
        return history.of(7).orElseThrow().series().get(name);
    }

    @Test
    void drawsWhatTheFirstWorkerSaysAndKeepsTheNewestOfEach() {
        hear(1_000, 1, 0, 3);
        hear(1_000, 1, 1, 2);
        hear(2_000, 1, 0, 4);

        assertThat(series("step").points())
                .containsExactly(new Point(1_000, 3, 3), new Point(2_000, 4, 4));
        assertThat(history.workers(7).get(1).step()).isEqualTo(2);
        assertThat(history.workers(7).get(0).step()).isEqualTo(4);
    }

    @Test
    void goesOnWithTheNextAttemptAndIgnoresTheOneBefore() {
        hear(1_000, 1, 0, 3);
        hear(1_000, 1, 1, 3);
        hear(9_000, 2, 0, 2);
        hear(9_500, 1, 0, 50);

        assertThat(series("step").points()).extracting(Point::step).isEqualTo(List.of(3L, 2L));
        assertThat(history.workers(7)).hasSize(1);
    }

    @Test
    void staysSmallAndCoversTheWholeTime() {
        int heard = 100_000;
        for (int i = 0; i < heard; i++) {
            hear(i * 1_000L, 1, 0, i);
        }

        List<Point> points = series("loss").points();
        assertThat(points).hasSizeBetween(200, ProgressHistory.MOST_POINTS);
        assertThat(points.getFirst().step()).isZero();
        assertThat(points.get(points.size() / 2).step()).isBetween(heard / 3L, heard * 2L / 3);
        assertThat(points.getLast().step()).isGreaterThan(heard - 1_000);
    }

    @Test
    void aThinnedCurveKeepsItsSpikesItsBestValueAndItsEnd() {
        Map<Long, Double> rare =
                Map.of(301L, 90.0, 302L, Double.NaN, 40_001L, 0.001, 77_777L, 50.0, 99_990L, 7.0);
        for (long step = 0; step < 100_000; step++) {
            double loss = rare.getOrDefault(step, 2 + Math.sin(step));
            history.hear(
                    step * 1_000,
                    new Words(7, 1, 0, step, 0, Map.of("loss", new StepValue(step, loss))));
        }

        List<Point> points = series("loss").points();
        assertThat(points).hasSizeBetween(200, ProgressHistory.MOST_POINTS);
        assertThat(points)
                .extracting(Point::step)
                .isSorted()
                .containsAll(rare.keySet())
                .startsWith(0L)
                .endsWith(99_999L);

        var restarted = new ProgressHistory();
        restarted.restore(7, history.of(7).orElseThrow());
        assertThat(restarted.of(7)).isEqualTo(history.of(7));
    }

    @Test
    void staysSmallWhenAllIsHeardAtOnce() {
        for (int step = 0; step < 2_000; step++) {
            hear(5_000, 1, 0, step);
        }

        assertThat(series("step").points())
                .hasSizeLessThan(10)
                .extracting(Point::step)
                .startsWith(0L)
                .endsWith(1_999L);
    }

    @Test
    void keepsATotalUntilTheStepsPassIt() {
        hear(1_000, 1, 0, 3);
        history.hear(2_000, new Words(7, 1, 0, 100, 0, Map.of()));
        assertThat(history.workers(7).get(0).of()).isEqualTo(100);

        history.hear(3_000, new Words(7, 1, 0, 101, 0, Map.of()));
        assertThat(history.workers(7).get(0).of()).isZero();
    }

    @Test
    void forgetsTheJobThatWasSilentLongest() {
        hear(0, 1, 0, 1);
        for (long job = 100; job < 2_100; job++) {
            history.hear(job, new Words(job, 1, 0, 1, 0, Map.of()));
        }

        assertThat(history.of(7).orElseThrow().series()).isEmpty();
        assertThat(history.workers(7).get(0).scalars()).containsKey("loss");
        assertThat(history.of(2_099).orElseThrow().series()).isNotEmpty();

        for (long job = 2_100; job < 20_100; job++) {
            history.hear(job, new Words(job, 1, 0, 1, 0, Map.of()));
        }
        assertThat(history.of(7)).isEmpty();
    }
}
