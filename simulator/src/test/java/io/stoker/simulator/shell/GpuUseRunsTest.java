package io.stoker.simulator.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.stoker.simulator.edge.experiment.Experiments;
import io.stoker.simulator.edge.experiment.ProgressListener;
import io.stoker.simulator.edge.experiment.Simulation;
import io.stoker.simulator.edge.trace.TraceFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Power limits and idle GPUs, with two gangs of two hours that each need both nodes.
class GpuUseRunsTest {
    @TempDir Path folder;

    private Map<String, Double> run(String keys) throws IOException {
        Files.writeString(
                folder.resolve("jobs.csv"),
                """
                submit_s,name,workers,gpus,gpu_type,duration_s,priority,deadline_s
                0,first,2,1,,7200,,
                1,second,2,1,,7200,,
                """);
        String text = "cluster: {nodes: 2, gpus: 1, type: H100}\nworkload: {trace: jobs.csv}\n";
        var experiment =
                new Experiments(new TraceFolder(Optional.empty(), folder))
                        .parse("e", text + keys, "e", folder, Map.of());
        var numbers = new TreeMap<String, Double>();
        Simulation.run(experiment, ProgressListener.NONE)
                .numbers()
                .forEach((name, value) -> value.ifPresent(it -> numbers.put(name, it)));
        assertThat(numbers).containsEntry("invariantViolations", 0.0);
        return numbers;
    }

    @ParameterizedTest
    @CsvSource({
        "V100, 420, 1.163, 0.781",
        "V100, 455, 1.1325, 0.8045",
        "A40, 525, 1.033, 0.901",
        "A40, 50, 3.123, 1.584",
        "V100, 900, 1, 1"
    })
    void aPowerLimitFollowsTheMeasuredCurve(String curve, int watts, double time, double energy)
            throws IOException {
        var capped =
                run(
                        "queues: {lab: {power: %d}}\npowerCaps: {curve: %s, hostWatts: 1kW}"
                                .formatted(watts, curve));

        assertThat(capped.get("makespanSeconds")).isCloseTo(14_400 * time, withinPercentage(0.1));
        assertThat(capped.get("energyKwh") / run("").get("energyKwh"))
                .isCloseTo(energy, withinPercentage(0.1));
        assertThat(capped.get("totalEnergyKwh") - capped.get("energyKwh"))
                .isCloseTo(8 * time, withinPercentage(0.1));
    }

    @Test
    void withoutTheKeysNothingIsLimitedOrIdle() throws IOException {
        var plain = run("");

        assertThat(run("queues: {lab: {power: 420, idleGpus: 10m, idleAction: cancel}}"))
                .containsEntry("energyKwh", plain.get("energyKwh"))
                .containsEntry("makespanSeconds", plain.get("makespanSeconds"))
                .doesNotContainKeys("totalEnergyKwh", "idleGpuHours", "jobsReclaimed");
    }

    @Test
    void warnedJobsKeepTheirGpusAtIdlePower() throws IOException {
        var warned = run("queues: {lab: {idleGpus: 10m}}\nidle: {jobs: 1, part: 0.5}");

        assertThat(warned).containsEntry("jobsReclaimed", 0.0).containsEntry("jobsCompleted", 2.0);
        assertThat(warned.get("idleGpuHours")).isCloseTo(4, within(0.1));
        assertThat(warned.get("energyKwh"))
                .isCloseTo(run("").get("energyKwh") / 2 + 4 * 0.07, withinPercentage(2));
    }

    @Test
    void onlyTheIdleJobThatAnotherWaitsForIsCancelled() throws IOException {
        var taken =
                run(
                        "queues: {lab: {idleGpus: 10m, idleAction: cancel}}\nidle: {jobs: 1, part: 0.5}");

        assertThat(taken).containsEntry("jobsReclaimed", 1.0).containsEntry("jobsCompleted", 1.0);
        assertThat(taken.get("idleGpuHours")).isCloseTo(2.5, within(0.1));
    }

    @Test
    void requeuedJobsThatSaveNothingDoNotStopEachOtherForEver() throws IOException {
        var taken =
                run(
                        "queues: {lab: {idleGpus: 10m, idleAction: requeue}}\nidle: {jobs: 1, part: 0.5}\nhorizon: 2d");

        assertThat(taken).containsEntry("jobsReclaimed", 1.0).containsEntry("jobsCompleted", 2.0);
    }
}
