package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.simulator.edge.trace.TraceFolder;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ElasticRunsTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "speed: {step: 300ms, gradients: 2}"})
    void aWorkerThatJoinsAfterTheWorkIsDoneEnds(String physics) {
        String text =
                """
                cluster: {nodes: 2, gpus: 8}
                workload: {generate: poisson, jobs: 40, jobsPerMinute: 0.3, meanDuration: 3m, sizes: [2x1], elasticShare: 1}
                elastic: true
                startup: 2m
                """;
        Path here = Path.of(".");
        Experiment experiment =
                new Experiments(new TraceFolder(Optional.empty(), here))
                        .parse("e", text + physics, "e", here, Map.of());

        assertThat(Simulation.run(experiment, ProgressListener.NONE).measures().jobs())
                .hasSize(40)
                .allMatch(job -> job.finishedSeconds() > job.startedSeconds());
    }
}
