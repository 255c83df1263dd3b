package io.stoker.bench.learned;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.bench.harness.Parameters;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void lonestar6KeepsTheJobsThatRanSinceDecember(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("log.gz");
        try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(
                    """
                    6
                    JobID JobName UID Start Submit End Priority TimelimitR ExitCode NNodes
                    -----
                    1 early 7 2022-12-04T02:00:00 2022-12-03T01:00:00 2022-12-04T03:00:00 1 120 0:0 2
                    2 two words 7 2022-12-04T02:00:00 2022-12-04T01:00:00 2022-12-04T03:00:00 1 120 0:0 2
                    3 cancelled 7 None 2022-12-04T01:00:00 2022-12-04T03:00:00 1 120 0:0 2
                    """
                            .getBytes(StandardCharsets.UTF_8));
        }

        var jobs = Lonestar6Log.read(file, 1).arrivals(1, 0);

        assertThat(jobs.count()).isOne();
        assertThat(jobs.atMillis(0)).isBetween(3_600_000L, 4_200_000L);
        assertThat(jobs.spec(0, 0).totalGpuMilli()).isEqualTo(6_000);
        assertThat(jobs.spec(0, 0).time().estimateMillis()).isEqualTo(7_200_000);
    }
}
