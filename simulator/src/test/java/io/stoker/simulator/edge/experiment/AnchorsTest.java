package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.stoker.simulator.edge.trace.FaultTrace;
import io.stoker.simulator.edge.trace.PublishedTraces;
import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.report.Measures;
import io.stoker.testing.Large;
import io.stoker.testing.Slow;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Published runs that the simulator must reproduce, and the closed forms behind them.
///
/// What counts is the mean time between interruptions, so small gangs whose nodes fail as much more
/// often stand for large ones; the tests at full size are [Large].
@Slow
class AnchorsTest {

    private static final Path EXAMPLES = Path.of("..", "examples", "experiments");
    private static final TraceFolder TRACES =
            new TraceFolder(Optional.ofNullable(System.getenv(TraceFolder.VARIABLE)), Path.of("."));

    private static final double HOUR = 3_600;

    /// {@return the part of its time in which a gang gets on that fails by chance: exact for
    /// exponential failures, which also strike while it goes back to a checkpoint}
    ///
    /// @param mean seconds between two failures
    /// @param every seconds of work between two checkpoints
    /// @param stop seconds for which each stops it
    /// @param back seconds from a failure until it gets on
    private static double goodput(double mean, double every, double stop, double back) {
        return every / (mean * Math.exp(back / mean) * Math.expm1((every + stop) / mean));
    }

    private static Measures run(String file, long seed, String... settings) {
        Map<String, String> overrides = new TreeMap<>(Map.of("seed", Long.toString(seed)));
        for (String setting : settings) {
            overrides.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        Experiment experiment =
                new Experiments(TRACES).load(EXAMPLES.resolve(file + ".yaml"), overrides);
        return Simulation.run(experiment, ProgressListener.NONE).measures();
    }

    private static double mean(
            ToDoubleFunction<Measures> measure, String file, String... settings) {
        return LongStream.rangeClosed(1, 4)
                .mapToDouble(seed -> measure.applyAsDouble(run(file, seed, settings)))
                .average()
                .orElseThrow();
    }

    private static double goodput(Measures measures) {
        assertThat(measures.invariantViolations()).isZero();
        return measures.goodputRatio().orElseThrow();
    }

    @Test
    void llama3GotOnForNineTenthsOfItsTime() {
        double simulated =
                mean(
                        AnchorsTest::goodput,
                        "anchor-llama3",
                        "cluster.nodes=12",
                        "workload.workers=8",
                        "failures.rate=970",
                        "failures.repair=1m",
                        "horizon=60d");

        double exact = goodput(3.09 * HOUR, 465, 10, 600);
        assertThat(exact).isCloseTo(0.908, within(0.001));
        assertThat(simulated).isCloseTo(exact, within(0.01));
    }

    @Test
    void oneGangOfAHundredThousandGpusGotOnForLessThanHalfOfItsTime() {
        double simulated =
                mean(
                        AnchorsTest::goodput,
                        "anchor-meta100k",
                        "cluster.nodes=12",
                        "workload.workers=8",
                        "failures.rate=10000",
                        "horizon=40d");

        double exact = goodput(18 * 60, 235, 30, 600);
        assertThat(exact).isCloseTo(0.449, within(0.001));
        // 12,800 failures: a deviation of half a point.
        assertThat(simulated).isCloseTo(exact, within(0.015));
    }

    /// Published is 80 %; see `docs/simulate/model-and-accuracy.md` for what lies between.
    @Test
    void recoveryByReplicasNearlyDoublesThat() {
        double simulated = mean(AnchorsTest::goodput, "anchor-replicas", "horizon=5d");

        // A replica works if it has not failed for 10 minutes, and no other working one for 3.
        double joined = Math.exp(-10.0 / 18 / 16);
        double expected = joined * Math.exp(-3.0 / 18 * 15 / 16 * joined);
        assertThat(expected).isCloseTo(0.831, within(0.001));
        assertThat(simulated).isCloseTo(expected, within(0.01));
    }

    /// Meta's research clusters (arXiv 2410.21680), at 6.50 failures per 1,000 node-days: projected
    /// for 16,384 and 131,072 GPUs; for 1,024, where most interruptions are of the soft kind, 7.9 h
    /// were measured, and 8.33 follow from the rates. Eight nodes stand for 2,048, 16,384 and 128.
    @ParameterizedTest
    @CsvSource({"1664, 0, 1.80, 80, 0.05", "13312, 0, 0.225, 5, 0.07", "104, 256, 8.33, 80, 0.1"})
    void aJobRunsAsLongBetweenInterruptionsAsPublished(
            double rate, double soft, double hours, int days, double tolerance) {
        double found =
                mean(
                        run -> 24.0 * days / run.restarts(),
                        "anchor-llama3",
                        "cluster.nodes=12",
                        "workload.workers=8",
                        "failures.rate=" + rate,
                        "failures.soft=" + soft,
                        "failures.repair=1m",
                        "horizon=" + days + "d");

        assertThat(found).isCloseTo(hours, within(hours * tolerance));
    }

    @Test
    void theReplayedTraceKeepsNodesDownForAsLongAsTheRealOne() {
        PublishedTraces.assumePresent(TRACES, FaultTrace.FILE);

        Measures replay =
                run(
                        "failures-replay",
                        1,
                        "workload={generate: poisson, jobs: 1, meanDuration: 30000d}");

        assertThat(replay.nodeDownRatio().orElseThrow()).isCloseTo(0.0232, within(0.0001));
    }

    @Large
    @Test
    void llama3AtFullSize() {
        Measures run = run("anchor-llama3", 1);

        assertThat(run.restarts()).isBetween(419L - 62, 419L + 62);
        assertThat(goodput(run)).isCloseTo(0.908, within(0.015));
    }

    @Large
    @Test
    void oneGangOfAHundredThousandGpusAtFullSize() {
        Measures run =
                run(
                        "anchor-meta100k",
                        1,
                        "cluster.nodes=12900",
                        "workload.workers=12500",
                        "failures.rate=6.4",
                        "horizon=10d");

        // 800 failures: a deviation of 1.2 points.
        assertThat(goodput(run)).isCloseTo(0.449, within(0.035));
    }
}
