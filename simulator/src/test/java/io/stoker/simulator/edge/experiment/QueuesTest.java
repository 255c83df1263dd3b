package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.engine.QueueingTheory;
import io.stoker.simulator.report.Distribution;
import io.stoker.simulator.report.MeanOverRuns;
import io.stoker.testing.Slow;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The shipped brain as a queue whose mean wait is known exactly.
@Slow
class QueuesTest {

    private static final int SEEDS = 10;

    /// Poisson arrivals of one-GPU jobs with exponential run times of a minute, first come, first
    /// served: an M/M/c queue.
    @ParameterizedTest
    @CsvSource({"8, 0.85", "64, 0.95"})
    void meanWaitHoldsTheErlangFormula(int gpus, double load) {
        String text =
                """
                cluster: {nodes: 1, gpus: %d}
                workload: {generate: poisson, jobs: 4000, jobsPerMinute: %s, meanDuration: 60s}
                order: fifo
                """
                        .formatted(gpus, gpus * load);
        Experiment experiment =
                new Experiments(new TraceFolder(Optional.empty(), Path.of("")))
                        .parse("queue", text, "queue", Path.of(""), Map.of());

        double[] waits =
                LongStream.rangeClosed(1, SEEDS)
                        .mapToDouble(seed ->
                                Simulation.run(experiment.withSeed(seed), ProgressListener.NONE)
                                        .measures()
                                        .waitSeconds()
                                        .map(Distribution::mean)
                                        .orElseThrow())
                        .toArray();

        MeanOverRuns found = MeanOverRuns.of(waits);
        double exact = 60 * QueueingTheory.erlangWait(gpus, gpus * load);
        // Twice the 95 % interval: a right simulation would fail for one choice of seeds in 700.
        assertThat(found.mean())
                .isBetween(exact - 2 * found.halfWidth(), exact + 2 * found.halfWidth());
        assertThat(found.halfWidth()).isLessThan(0.5 * exact);
    }
}
