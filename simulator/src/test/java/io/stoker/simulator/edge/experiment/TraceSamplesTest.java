package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.simulator.edge.trace.RequestTrace;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.edge.trace.TraceFormat;
import io.stoker.simulator.edge.trace.TraceSource;
import io.stoker.simulator.report.Measures;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every file format has a sample in `examples/traces` that works without a download.
class TraceSamplesTest {

    private static final Path SAMPLES = Path.of("..", "examples", "traces");

    @ParameterizedTest
    @EnumSource(
            names = {"JOURNAL", "RATES", "REQUESTS"},
            mode = EnumSource.Mode.EXCLUDE)
    void everyJobOfTheSampleRunsToItsEnd(TraceFormat format) throws IOException {
        Path file = sample(format);
        String text =
                "{cluster: {nodes: 8, gpus: 8}, workload: {trace: '%s'%s}}"
                        .formatted(
                                file,
                                format == TraceFormat.OPENB
                                        ? ", arrival: trace, duration: trace"
                                        : "");
        Path here = Path.of(".");
        Experiment experiment =
                new Experiments(new TraceFolder(Optional.empty(), here))
                        .parse("sample", text, "sample", here, Map.of());

        Measures measures = Simulation.run(experiment, ProgressListener.NONE).measures();

        assertThat(TraceFormat.of(file)).isEqualTo(format);
        assertThat(measures.jobsCompleted())
                .isEqualTo(measures.jobsSubmitted())
                .isGreaterThanOrEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"RATES", "REQUESTS"})
    void theSampleOfRequestsIsRead(TraceFormat format) throws IOException {
        Path file = sample(format);

        assertThat(RequestTrace.read(new TraceSource(file, TraceFormat.of(file))).requests())
                .isEqualTo(format == TraceFormat.RATES ? 6_000 : 3);
    }

    private static Path sample(TraceFormat format) throws IOException {
        if (format == TraceFormat.PLAIN || format == TraceFormat.SACCT) {
            return SAMPLES.resolve(format == TraceFormat.PLAIN ? "small.csv" : "slurm.txt");
        }
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(SAMPLES.resolve("formats"), format.word() + ".*")) {
            return files.iterator().next();
        }
    }
}
