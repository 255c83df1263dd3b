package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.pool.PoolResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Experiments with node pools.
class PoolRunsTest {
    @TempDir Path folder;

    private Experiment experiment(String text) {
        return new Experiments(new TraceFolder(Optional.empty(), folder))
                .parse("e", text, "e", folder, Map.of());
    }

    private Experiment twoGangs(String pool) throws IOException {
        Files.writeString(
                folder.resolve("jobs.csv"),
"""
submit_s,name,workers,gpus,gpu_type,duration_s,priority,deadline_s
0,a,3,8,,3600,,
36000,b,2,8,,3600,,
""");
        return experiment("pools: {cloud: {%s}}\nworkload: {trace: jobs.csv}".formatted(pool));
    }

    @Test
    void nodesArePaidFromTheResumeUntilTheSuspend() throws IOException {
        Result result =
                Simulation.record(
                        twoGangs("max: 4, boot: 6m, idle: 12m"),
                        ProgressListener.NONE,
                        folder.resolve("out"));

        PoolResult pool = result.pools().getFirst();
        // Three nodes boot, run and idle; two boot and run.
        assertThat(pool.nodeHours()).isBetween(3 * 1.3 + 2 * 1.1, 6.11);
        assertThat(List.of(pool.peakNodes(), pool.resumes(), pool.suspends()))
                .containsExactly(3, 5, 3);
        assertThat(result.measures().jobsCompleted()).isEqualTo(2);
        assertThat(result.measures().gpuAllocatedRatio().getAsDouble()).isBetween(0.89, 0.90);
        assertThat(result.measures().invariantViolations()).isZero();
        assertThat(Files.readString(folder.resolve("out/report.html"))).contains("Nodes of cloud");
        assertThat(Files.readString(folder.resolve("out/result.json"))).contains("nodeHours");
    }

    @Test
    void aRunEndsWhenNoNodeEverComes() throws IOException {
        Result result = Simulation.run(twoGangs("max: 4, bootFailures: 1"), ProgressListener.NONE);

        assertThat(result.measures().jobsUnplaced()).isEqualTo(2);
        assertThat(result.pools().getFirst().failedResumes())
                .isPositive()
                .isEqualTo(result.pools().getFirst().resumes());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "failures: none",
                "failures: {profile: llama3, rate: 1000, repair: 20m}",
                "failures: {profile: llama3, rate: 1000, repair: 20m}\ncommitDelay: 300ms\npreemption: priority\norder: priority\nbackfill: easy"
            })
    void everyJobEndsThroughFailedBootsAndFaultsAndRunsRepeat(String more) {
        Experiment experiment =
                experiment(
"""
cluster: {nodes: 1}
pools: {a: {min: 1, max: 4, bootFailures: 0.2}, b: {max: 3, gpus: 4, boot: 1m, idle: 1m}}
workload: {generate: bursty, jobs: 150, jobsPerMinute: 0.2, meanDuration: 15m, sizes: [0.5, 1, 4, 3x8], priorities: [100, 900]}
"""
                                + more);
        Result result = Simulation.run(experiment, ProgressListener.NONE);

        assertThat(result.measures().jobsCompleted()).isEqualTo(150);
        assertThat(result.measures().invariantViolations()).isZero();
        assertThat(result.pools())
                .allMatch(pool -> pool.suspends() > 0 && pool.peakNodes() <= pool.max());
        assertThat(Simulation.run(experiment, ProgressListener.NONE).stateHash())
                .isEqualTo(result.stateHash());
    }

    @Test
    void refusesAMinimumAboveTheMaximum() {
        assertThatThrownBy(() -> twoGangs("min: 5, max: 4"))
                .isInstanceOf(ExperimentException.class)
                .hasMessageContainingAll("min", "4", "5");
    }
}
