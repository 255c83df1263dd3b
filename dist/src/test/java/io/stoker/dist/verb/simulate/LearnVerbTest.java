package io.stoker.dist.verb.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.Shell;
import io.stoker.scheduler.network.Weights;
import io.stoker.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Slow
class LearnVerbTest {
    private Path folder;
    private Shell shell;

    @BeforeEach
    void writesAnExperiment(@TempDir Path temporary) throws IOException {
        folder = temporary;
        shell = new Shell(folder);
        Files.writeString(
                folder.resolve("busy.yaml"),
                """
                cluster: {nodes: 4, gpus: 8}
                workload: {generate: poisson, jobs: 400, load: 1.2, sigma: 1.2, sizes: [1, 1, 2, 4, 8, 2x8]}
                order: learned
                backfill: easy
                """);
    }

    private Shell.Ran run(String line) {
        return shell.run(line.split(" "));
    }

    @Test
    void theSeedAloneDecidesTheWeightsAndSimulateTakesThem() throws IOException {
        Shell.Ran one =
                run("learn busy.yaml --episodes 40 --learning-rate 0.05 --threads 1 --out one");
        Shell.Ran three =
                run("learn busy.yaml --episodes 40 --learning-rate 0.05 --threads 3 --out three");
        run("learn busy.yaml --episodes 1 --seed 2 --out other");

        assertThat(one.code()).as(one.err()).isZero();
        assertThat(one.out())
                .contains("mean completion time of held-out jobs", "order=sjf backfill=easy");
        assertThat(three.out().split("wrote")[0]).isEqualTo(one.out().split("wrote")[0]);
        String weights = Weights.normalized(Files.readString(folder.resolve("one")));
        assertThat(Files.readString(folder.resolve("three"))).contains(weights);
        assertThat(Files.readString(folder.resolve("other"))).doesNotContain(weights);
        assertThat(one.out())
                .as("training changed the choices")
                .containsPattern("[+-](?!0\\.0)\\d+\\.\\d %  #");
        assertThat(run("simulate busy.yaml --set weights=one").out())
                .containsPattern("jobsCompleted +400");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --set workload.jobs=399   | expected at least 400 jobs to learn from, found 399
                    --set workload.load=0.02  | too little to learn from
                    --learning-rate 50        | training diverged
                    --learning-rate NaN       | --learning-rate: expected more than 0
                    --set weights=busy.yaml   | expected a text that begins with "stoker-weights"
                    --set weights=none        | there is no file
                    """)
    void refusesWithTheReasonAndKeepsTheOldFile(String option, String reason) throws IOException {
        Path out = Files.writeString(folder.resolve("out"), "old");

        Shell.Ran ran = run("learn busy.yaml --episodes 4 --out out " + option);

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains(reason);
        assertThat(out).hasContent("old");
    }
}
