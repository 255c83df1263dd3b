package io.stoker.simulator.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.JobSpec;
import io.stoker.simulator.edge.trace.PublishedTraces;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.edge.trace.TraceRead;
import io.stoker.simulator.edge.trace.TraceSource;
import io.stoker.simulator.profile.Distance;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The published sample of the model, 10,000 jobs on 256 processors, against our draws.
class LublinModelTest {

    private static final TraceFolder FOLDER =
            new TraceFolder(Optional.ofNullable(System.getenv(TraceFolder.VARIABLE)), Path.of("."));

    @Test
    void drawsWhatThePublishedSampleHolds() {
        PublishedTraces.assumePresent(FOLDER, "swf/lublin_256.swf.gz");
        TraceRead<RecordedJob> sample =
                TraceSource.preset("swf-lublin_256", FOLDER).orElseThrow().recorded("V100");
        Arrivals ours =
                new PacedArrivals(
                                new LublinArrivals(
                                        10_000,
                                        new RecordedArrivals.Making(1, 1, 1),
                                        List.of(500),
                                        List.of("ana")),
                                new Gaps.Lublin(),
                                RateCurve.lublin(),
                                60 / Gaps.Lublin.MEAN_SECONDS,
                                0)
                        .arrivals(1, 256_000);
        double[] sizes = new double[10_000];
        double[] runs = new double[10_000];
        for (int i = 0; i < 10_000; i++) {
            JobSpec job = ours.spec(i, 0);
            sizes[i] = job.workers();
            runs[i] = job.time().expectedMillis() / 1_000.0;
        }
        double[] theirSizes = sample.rows().stream().mapToDouble(RecordedJob::gpus).toArray();
        double[] theirRuns =
                sample.rows().stream().mapToDouble(job -> job.runMillis() / 1_000.0).toArray();

        assertThat(Distance.between(sizes, theirSizes)).isLessThan(0.05);
        assertThat(Distance.between(runs, theirRuns)).isLessThan(0.03);
        long theirLast =
                sample.rows().stream().mapToLong(RecordedJob::submitMillis).max().orElse(0);
        assertThat((double) ours.atMillis(9_999) / theirLast).isBetween(0.8, 1.25);
    }
}
