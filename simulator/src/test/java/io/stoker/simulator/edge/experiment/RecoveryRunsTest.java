package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.fleet.FleetUse;
import io.stoker.simulator.report.Measures;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The key `reload`, the measures of recovery, and elastic gangs with spares.
class RecoveryRunsTest {
    private static final String EXPERIMENT =
"""
cluster: {nodes: 32, gpus: 8, type: H100, racks: 2}
workload: {generate: poisson, jobs: 40, load: 0.3, meanDuration: 12h, gpus: 8, workers: [4]}
failures: {profile: llama3, rate: 100, repair: 1h, racks: off}
checkpoint: 10m
recovery: auto
""";

    private static Result run(Map<String, String> changes) {
        var experiments = new Experiments(new TraceFolder(Optional.empty(), Path.of("")));
        return Simulation.run(
                experiments.parse("recovery", EXPERIMENT, "recovery", Path.of(""), changes),
                ProgressListener.NONE);
    }

    @Test
    void aRankThatMovesDelaysItsGangByItsCopy() {
        Measures free = run(Map.of()).measures();
        Measures charged = run(Map.of("reload", "{size: 10, rack: 8, remote: 2}")).measures();

        assertThat(free.reloaded()).isEmpty();
        assertThat(free.recoverySeconds(0.5)).hasValue(0);
        assertThat(charged.recoverySeconds(0.5)).as("80 gigabytes at 8 a second").hasValue(10);
    }

    @Test
    void onlyTheRanksThatChangeTheirRackCount() {
        FleetUse.Reloaded oneRack =
                run(Map.of("reload", "{size: 10}", "cluster.racks", "1"))
                        .measures()
                        .reloaded()
                        .orElseThrow();
        FleetUse.Reloaded ownRacks =
                run(Map.of("reload", "{size: 10}", "cluster.racks", "32"))
                        .measures()
                        .reloaded()
                        .orElseThrow();

        assertThat(oneRack.fullGigabytes()).isPositive();
        assertThat(oneRack.crossRackGigabytes()).isZero();
        assertThat(ownRacks.crossRackGigabytes() / ownRacks.fullGigabytes())
                .as("one rank of four moves")
                .isCloseTo(0.25, within(0.05));
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "auto"})
    void elasticGangsWithSparesKeepTheInvariants(String recovery) {
        for (int seed = 1; seed <= 3; seed++) {
            Measures measures =
                    run(Map.of(
                                    "workload.elasticShare",
                                    "0.7",
                                    "workload.load",
                                    "0.7",
                                    "workload.topology",
                                    "{required: rack, spares: 2}",
                                    "elastic",
                                    "true",
                                    "health",
                                    "act",
                                    "failures.precursors",
                                    "1",
                                    "recovery",
                                    recovery,
                                    "seed",
                                    "" + seed))
                            .measures();

            assertThat(measures.violations()).isEmpty();
            assertThat(measures.jobsCompleted()).isEqualTo(40);
            assertThat(measures.recoveries()).isPositive();
        }
    }

    @Test
    void aReloadWithoutASizeIsRefused() {
        assertThatThrownBy(() -> run(Map.of("reload", "{rack: 8}")))
                .hasMessageContainingAll("reload", "size");
    }
}
