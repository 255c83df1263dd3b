package io.stoker.model.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.health.Finding.Kind;
import io.stoker.model.health.GpuSample.Counters;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class NodeDetectorTest {
    private static GpuSample sample(double celsius, double memory, Counters counters) {
        return new GpuSample("GPU-0", celsius, 90, 600, memory, counters);
    }

    private static GpuSample at(double celsius) {
        return sample(celsius, 0.5, Counters.UNKNOWN);
    }

    /// The findings after some minutes, of GPU 0 beside three peers.
    private static List<Finding> after(
            int minutes, IntFunction<GpuSample> first, IntFunction<GpuSample> peer) {
        NodeDetector detector = new NodeDetector();
        List<Finding> findings = List.of();
        for (int m = 0; m < minutes; m++) {
            findings =
                    detector.observe(
                            m * 60_000L,
                            List.of(first.apply(m), peer.apply(m), peer.apply(m), peer.apply(m)));
        }
        return findings;
    }

    private static List<Kind> kinds(int minutes, IntFunction<GpuSample> first) {
        return after(minutes, first, _ -> at(60)).stream().map(Finding::kind).toList();
    }

    @Test
    void healthyGpusWhoseLoadStartsAndStopsGiveNoFindingInADay() {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            NodeDetector detector = new NodeDetector();
            double[] load = new double[8];
            double[] memory = new double[8];
            double[] heat = new double[8];
            double[] place = random.doubles(8, 0, 10).toArray();
            double lagMinutes = random.nextDouble(0.5, 4);
            int meanJobMinutes = 3 + seed * 10;
            for (int m = 0; m < 1440; m++) {
                List<GpuSample> samples = new ArrayList<>();
                for (int g = 0; g < 8; g++) {
                    if (random.nextInt(meanJobMinutes) == 0) {
                        load[g] = random.nextBoolean() ? 0 : random.nextDouble(0.7, 1);
                        memory[g] = load[g] * random.nextDouble();
                    }
                    heat[g] += (40 * load[g] - heat[g]) * (1 - Math.exp(-1 / lagMinutes));
                    double room = 28 + 3 * Math.sin(m * Math.PI / 720);
                    double celsius = Math.rint(room + place[g] + heat[g] + random.nextGaussian());
                    double watts = (70 + 630 * load[g]) * (1 + 0.02 * random.nextGaussian());
                    samples.add(
                            new GpuSample(
                                    "GPU-" + g,
                                    random.nextInt(200) == 0 ? Double.NaN : celsius,
                                    90,
                                    watts,
                                    memory[g],
                                    new Counters(3, 1, 7, 18, 0, false)));
                }
                assertThat(detector.observe(m * 60_000L, samples))
                        .as("seed %d, minute %d", seed, m)
                        .isEmpty();
            }
        }
    }

    @Test
    void aGpuThatStaysAboveItsPastIsAnAnomalyUntilItCools() {
        assertThat(kinds(123, m -> at(m < 120 ? 60 : 73))).isEmpty();
        assertThat(after(130, m -> at(m < 120 ? 60 : 73), _ -> at(60)))
                .containsExactly(
                        new Finding(
                                0,
                                "GPU-0",
                                Kind.ANOMALY,
                                "73 C at 600 W is 13 C above its own past"));
        assertThat(kinds(140, m -> at(m < 120 || m > 130 ? 60 : 73))).isEmpty();
    }

    @Test
    void aGpuThatWasAlwaysHotDiffersFromItsPeers() {
        assertThat(after(15, _ -> at(82), _ -> at(60)))
                .singleElement()
                .satisfies(one -> assertThat(one.evidence()).endsWith("22 C above its peers"));
    }

    @Test
    void aWarmerRoomIsNoAnomaly() {
        assertThat(after(140, m -> at(m < 120 ? 60 : 73), m -> at(m < 120 ? 60 : 73))).isEmpty();
    }

    @Test
    void forecastsWhenTemperatureAndMemoryReachTheirLimits() {
        assertThat(
                        after(
                                41,
                                m -> sample(60 + m / 4.0, 0.5 + m / 200.0, Counters.UNKNOWN),
                                _ -> at(70)))
                .extracting(Finding::evidence)
                .containsExactly(
                        "69 C and rising at steady power: 90 C in about 80 min",
                        "memory is 70 % used and grows: full in about 60 min");
    }

    @Test
    void countersAndStatesBecomeFindings() {
        assertThat(
                        kinds(
                                10,
                                m ->
                                        sample(
                                                60,
                                                0.5,
                                                new Counters(
                                                        2 * m,
                                                        m / 5,
                                                        m,
                                                        m < 3 ? 18 : 17,
                                                        1,
                                                        true))))
                .containsExactlyInAnyOrder(
                        Kind.CORRECTED_ERRORS,
                        Kind.REMAPPED_ROWS,
                        Kind.NVLINK,
                        Kind.NVLINK,
                        Kind.FOREIGN_PROCESS,
                        Kind.THROTTLE);
    }

    @Test
    void anUnknownValueIsNeitherZeroNorARise() {
        assertThat(
                        kinds(
                                10,
                                m ->
                                        sample(
                                                60,
                                                0.5,
                                                m == 5
                                                        ? Counters.UNKNOWN
                                                        : new Counters(500, 3, 9, 18, 0, false))))
                .isEmpty();
        assertThat(kinds(10, _ -> at(Double.NaN))).isEmpty();
        assertThat(kinds(10, m -> at(m < 5 ? 60 : Double.POSITIVE_INFINITY)))
                .containsExactly(Kind.MISSING_READINGS);
    }
}
