package io.stoker.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.stoker.model.JobState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterTest {
    @TempDir Path folder;

    private Cluster open(String yaml) throws IOException {
        return Cluster.open(Files.writeString(folder.resolve("cluster.yaml"), yaml));
    }

    @Test
    void aModelRunsForSixOperationsAParameterAndToken() throws Exception {
        try (Cluster cluster = open("cluster: {nodes: 4, gpus: 8}")) {
            JobReport report =
                    cluster.monitor(
                            cluster.submit(
                                    Map.of(
                                            "model",
                                            "llama-7b",
                                            "dataset",
                                            "openwebtext",
                                            "gpus",
                                            16)));
            double seconds = 6 * 7e9 * 9e9 / (16 * 989e12 * 0.4);
            assertThat(report.seconds()).isCloseTo(seconds, within(1.0));
            assertThat(report.gpuHours()).isCloseTo(16 * seconds / 3_600, within(0.1));
        }
    }

    @Test
    void timePassesBetweenJobsAndEndsAtTheHorizon() throws Exception {
        try (Cluster cluster = open("{cluster: {nodes: 1}, horizon: 10h}")) {
            cluster.advance(Duration.ofHours(7));
            JobReport report = cluster.monitor(cluster.submit("{run: x, time: {expected: 5h}}"));
            assertThat(report.state()).isEqualTo(JobState.RUNNING);
            assertThat(report.seconds()).isEqualTo(3 * 3_600);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {model: alexnet}                | expected one of small-cnn
                    {model: ../cluster}             | expected one of small-cnn
                    {model: gpt-2, gpus: 12}        | a multiple of a node's 8
                    {model: gpt-2, gpus: 1024}      | requested, but at most 4 such workers
                    {model: gpt-2, gpu: 1}          | did you mean gpus
                    {run: train}                    | runs no program
                    {run: train, dataset: c4}       | a model beside it
                    """)
    void badInputNamesItsCause(String job, String message) throws IOException {
        try (Cluster cluster = open("cluster: {nodes: 4, gpus: 8}")) {
            assertThatThrownBy(() -> cluster.submit(job))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(message);
        }
    }

    @Test
    void aWrongKeyInEitherKindOfFileIsNamed() {
        assertThatThrownBy(() -> open("cluster: {node: 4}"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nodes");
        assertThatThrownBy(() -> open("gpu: 4"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("gpus");
    }
}
