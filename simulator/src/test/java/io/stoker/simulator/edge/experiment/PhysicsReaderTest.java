package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.physics.Heat;
import io.stoker.simulator.physics.LateNodes;
import io.stoker.simulator.physics.Physics;
import io.stoker.simulator.physics.SaveCost;
import io.stoker.simulator.physics.StartUp;
import io.stoker.simulator.physics.Tariff;
import io.stoker.simulator.shell.SimulatedCluster;
import io.stoker.simulator.shell.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PhysicsReaderTest {

    private static final long HOUR = 3_600_000;

    @TempDir Path folder;

    private World world(String more) {
        String text =
                """
                cluster: {nodes: 8, gpus: 8}
                workload: {generate: poisson, jobs: 4}
                """;
        return new Experiments(new TraceFolder(Optional.of(folder.toString()), folder))
                .parse("e.yaml", text + more, "e", folder, Map.of())
                .world();
    }

    private Physics physics(String more) {
        return world(more).fleet().physics();
    }

    @Test
    void everyModelIsOffUntilItsKeyIsThere() {
        assertThat(physics("")).isEqualTo(Physics.NONE);
        assertThat(physics("heat: {inlet: 30}").heat()).contains(new Heat(30, 4, 3, 85));
        assertThat(physics("rendezvous: 3ms").startUp()).isEqualTo(new StartUp(0, 1, 1, 3));
        assertThat(physics("image: {size: 20}").startUp()).isEqualTo(new StartUp(20, 1, 10, 0));
        assertThat(physics("late: {nodes: 2, after: 1h}").late())
                .isEqualTo(new LateNodes(2, HOUR, 0));
        assertThat(physics("checkpoint: 10m\nsaving: {size: 80, tier: peer}").saving())
                .contains(new SaveCost(80, SaveCost.Tier.PEER, 25, 25, true));
    }

    @Test
    void aGridsValuesBeginWithTheRun() throws IOException {
        Files.writeString(
                folder.resolve("grid.csv"),
                """
                timestamp,carbon_intensity
                2022-01-01 00:00:00,100
                2022-01-01 01:00:00,300
                """);
        long start = SimulatedCluster.START_AT;

        assertThat(
                        physics("carbon: grid.csv")
                                .carbon()
                                .orElseThrow()
                                .grams(1_000, start, start + 2 * HOUR))
                .isEqualTo(400);

        Files.writeString(
                folder.resolve("gap.csv"),
                """
                timestamp,carbon_intensity
                2022-01-01 00:00:00,100
                2022-01-01 01:00:00,300
                2022-01-01 03:00:00,300
                """);
        assertThatThrownBy(() -> physics("carbon: gap.csv"))
                .hasMessageContaining("expected values every 3600 s")
                .hasMessageContaining("line 4");
    }

    @Test
    void pricesGoByTypeAndHour() {
        Tariff tariff = world("prices: {H100: 2.5, byHour: {22-24: 0.5}}").tariff();

        assertThat(tariff.microDollarsPerGpuHour("H100")).isEqualTo(2_500_000);
        assertThat(tariff.microDollarsPerGpuHour("A100")).isEqualTo(1_800_000);
        assertThat(tariff.pricedMillis(0, 24 * HOUR)).isEqualTo(23.0 * HOUR);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    powerCaps: {curve: A40}              | key "hostWatts" is missing
                    powerCaps: {curve: H100}             | "H100" is unknown
                    idle: {jobs: 20}                     | jobs: expected
                    heat: warm                           | heat: expected a section such as {inlet: 27}
                    heat: {inlet: 55, limit: 60}         | heat.limit: expected at least 72.0 °C
                    heat: {outlet: 55}                   | unknown key "outlet"
                    saving: {size: 80}                   | saving: expected checkpoint with a time such as 10m beside it, found none
                    image: {bandwidth: 1}                | image: key "size" is missing
                    image: {size: 1, different: 65}      | different: expected a whole number from 1 to 64
                    late: {nodes: 8, after: 1h}          | nodes: expected a whole number from 1 to 7, found "8"
                    late: {nodes: 2}                     | late: key "after" is missing
                    late: {nodes: 2, after: 0s}          | after: expected more than 0 ms
                    carbon: green                        | carbon: expected surf-2022, a CSV file, or grams
                    carbon: -3                           | carbon: expected surf-2022
                    carbon: none.csv                     | none.csv cannot be read
                    carbon: surf-2022                    | carbon: trace file surf/carbon_NL_2022.csv.gz was not found
                    prices: {A100: 3}                    | unknown key "A100"
                    prices: {H100: -1}                   | H100: expected a number from 0.0
                    prices: {byHour: {24-2: 1}}          | prices.byHour: expected hours such as 22-24, found "24-2"
                    """)
    void saysWhatIsWrong(String text, String message) {
        assertThatThrownBy(() -> world(text))
                .isInstanceOf(ExperimentException.class)
                .hasMessageContaining(message);
    }
}
