package io.stoker.server.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.control.watch.Slowest;
import io.stoker.server.view.JobProgress;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StepTimesTest {

    private static SortedMap<Integer, JobProgress.Worker> gang(double... seconds) {
        SortedMap<Integer, JobProgress.Worker> workers = new TreeMap<>();
        for (int rank = 0; rank < seconds.length; rank++) {
            TreeMap<String, Double> scalars = new TreeMap<>(Map.of(StepTimes.NAME, seconds[rank]));
            workers.put(rank, new JobProgress.Worker(1, 0, 10, 0, scalars, 0));
        }
        return workers;
    }

    @Test
    void comparesTheSlowestWithTheMedian() {
        Slowest slowest = StepTimes.slowest(gang(0.3, 0.31, 0.9, 0.29)).orElseThrow();

        assertThat(slowest).isEqualTo(new Slowest(2, 0.9, 0.3));
        assertThat(slowest.slow()).isTrue();
        assertThat(StepTimes.slowest(gang(0.3, 0.31, 0.4)).orElseThrow().slow()).isFalse();
    }

    @Test
    void saysNothingOfOneAlone() {
        assertThat(StepTimes.slowest(gang(0.3))).isEmpty();
        assertThat(StepTimes.slowest(gang(0.3, Double.NaN))).isEmpty();
        assertThat(StepTimes.slowest(gang())).isEmpty();
    }
}
