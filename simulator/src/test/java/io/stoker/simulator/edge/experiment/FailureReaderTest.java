package io.stoker.simulator.edge.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.simulator.edge.trace.TraceFolder;
import io.stoker.simulator.failure.ComponentFailures;
import io.stoker.simulator.failure.FailureProfile;
import io.stoker.simulator.failure.RecordedFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureReaderTest {

    @TempDir Path folder;

    private Experiment load(String failures) {
        String text =
                """
                cluster: {nodes: 4, gpus: 8}
                workload: {generate: poisson, jobs: 10}
                failures: %s
                """;
        return new Experiments(new TraceFolder(Optional.of(folder.toString()), folder))
                .parse("e.yaml", text.formatted(failures), "e", folder, Map.of());
    }

    private static FailureProfile profile(Experiment experiment) {
        return experiment.world().fleet().failures();
    }

    @Test
    void takesAProfileByItsNameAndGivesNodesALease() {
        Experiment experiment = load("llama3");

        assertThat(profile(experiment)).isEqualTo(ComponentFailures.LLAMA3);
        assertThat(experiment.world().nodes()).allMatch(node -> node.leaseMillis() == 8_000);
        assertThat(load("none").world().nodes()).allMatch(node -> node.leaseMillis() == 0);
    }

    @Test
    void changesWhatASectionSays() {
        Experiment experiment =
                load(
                        "{profile: meta100k, rate: 5, soft: 0, lemons: off, racks: off, repair: 10m, lease: 0s}");

        ComponentFailures failures = (ComponentFailures) profile(experiment);
        assertThat(failures.rate()).isEqualTo(5);
        assertThat(failures.softRate()).isZero();
        assertThat(failures.slowRate()).isEqualTo(ComponentFailures.META100K.slowRate());
        assertThat(failures.lemonShape()).isZero();
        assertThat(failures.refaultChance()).isEqualTo(ComponentFailures.META100K.refaultChance());
        assertThat(failures.racks()).isFalse();
        assertThat(failures.repairMillis()).isEqualTo(600_000);
        assertThat(experiment.world().nodes()).allMatch(node -> node.leaseMillis() == 0);
    }

    @Test
    void readsARecordOfFaultsAndTellsOfRowsThatCannotBeUsed() throws IOException {
        Files.writeString(
                folder.resolve("faults.csv"),
                "node,start_day,end_day,class\na,0.5,1.5,GPU\nb,3,2,GPU\na,4,5,Fan\n");

        Experiment experiment = load("{trace: faults.csv, servers: 2, days: 10}");

        RecordedFailures recorded = (RecordedFailures) profile(experiment);
        assertThat(recorded.outages())
                .extracting(RecordedFailures.Outage::fromMillis)
                .containsExactly(43_200_000L, 345_600_000L);
        assertThat(recorded.spanMillis()).isEqualTo(864_000_000);
        assertThat(experiment.notices())
                .anyMatch(notice -> notice.contains("faults.csv:3: end_day"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    llama4                                | failures: "llama4" is unknown; did you mean "llama3"?
                    {rate: 3}                             | expected a key "profile" or "trace"
                    {profile: llama3, rat: 3}             | unknown key "rat"; did you mean "rate"?
                    {profile: llama3, rate: -1}           | e.yaml:3:35: rate: expected a number from 0
                    {profile: llama3, lemons: sour}       | lemons: expected true or false, found "sour"
                    {profile: octet, rate: 3}             | rate: the profile octet has no such number
                    {profile: llama3, days: 3}            | days: only a trace of your own needs this key
                    {trace: infinitehbd}                  | Set STOKER_TRACES to the folder
                    {trace: infinitehbd, servers: 4}      | servers: the preset infinitehbd knows it
                    {trace: infinitehbd, rate: 4}         | rate: a trace says all that happens
                    {trace: gone.csv, servers: 4, days: 1} | there is no preset and no file "gone.csv"
                    {trace: two.csv, servers: 1, days: 1} | has faults of 2 servers, more than the 1
                    {trace: two.csv}                      | needs servers and days
                    """)
    void refusesWhatItCannotUseAndSaysWhy(String failures, String message) throws IOException {
        Files.writeString(
                folder.resolve("two.csv"), "node,start_day,end_day\na,0.5,1.5\nb,0.5,1.5\n");

        assertThatThrownBy(() -> load(failures))
                .isInstanceOf(ExperimentException.class)
                .hasMessageContaining(message);
    }
}
