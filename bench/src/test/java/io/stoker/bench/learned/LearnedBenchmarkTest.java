package io.stoker.bench.learned;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.bench.harness.Parameters;
import io.stoker.testing.Slow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@Slow
class LearnedBenchmarkTest {
    /// Fails when the features or the line change and the built-in weights are not trained again.
    @Test
    void theBuiltInWeightsAreCloseToTheBestHandWrittenPolicy() {
        LearnedBenchmark benchmark = new LearnedBenchmark();

        Map<String, Object> row =
                benchmark
                        .run(
                                Parameters.of(
                                        benchmark.defaults(),
                                        List.of("workloads=small", "seeds=2")))
                        .rows()
                        .getFirst();

        assertThat((double) row.get("learnedMeanSeconds"))
                .isLessThan(1.03 * (double) row.get("bestMeanSeconds"));
        assertThat(row.get("meanPercent")).asString().contains("±");
    }
}
