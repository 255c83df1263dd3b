package io.stoker.spec.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.spec.sbatch.CommandLine;
import io.stoker.spec.sbatch.Misuse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueryOptionsTest {
    private static CommandLine parse(String line) throws Misuse {
        List<String> words = List.of(line.split(" "));
        return SlurmOptions.parse(words.getFirst(), words.subList(1, words.size()));
    }

    @Test
    void optionsMayBeLateShortenedAndRepeated() throws Misuse {
        assertThat(parse("sacct -j 2 --job 5 -o JobID --form=State -A a").options())
                .isEqualTo(Map.of("jobs", "2,5", "format", "JobID,State", "account", "a"));
        assertThat(parse("scontrol show job 1 -o"))
                .isEqualTo(new CommandLine(Map.of("oneliner", ""), List.of("show", "job", "1")));
        assertThat(parse("squeue -o %i -o %j").options()).isEqualTo(Map.of("format", "%j"));
    }

    @Test
    void anAmbiguousOptionNamesItsPossibilities() {
        assertThatThrownBy(() -> parse("squeue --st"))
                .extracting(misuse -> ((Misuse) misuse).complaint())
                .isEqualTo(
                        "option '--st' is ambiguous; possibilities: '--states' '--start' '--steps'");
    }

    @Test
    void anOptionWithoutACounterpartIsRefusedByItsName() {
        assertThatThrownBy(() -> parse("squeue -i 5"))
                .hasMessageStartingWith("--iterate: not supported");
        assertThatThrownBy(() -> parse("scancel -i 5"))
                .hasMessageStartingWith("--interactive: not supported");
    }

    @Test
    void variablesGiveOptionsThatTheLineDoesNot() throws Misuse {
        var variables =
                Map.of(
                        "SQUEUE_FORMAT",
                        "%i",
                        "SCANCEL_PARTITION",
                        "debug",
                        "SCANCEL_FULL",
                        "false");

        assertThat(SlurmOptions.parse("squeue", List.of(), variables).options())
                .isEqualTo(Map.of("format", "%i"));
        assertThat(SlurmOptions.parse("squeue", List.of("-l"), variables).options())
                .isEqualTo(Map.of("long", ""));
        assertThat(SlurmOptions.parse("scancel", List.of("--me"), variables).options())
                .isEqualTo(Map.of("me", "", "partition", "debug"));
    }

    @Test
    void helpListsTheOptions() {
        assertThat(SlurmText.withoutController("sbatch", List.of("-h"), Map.of()).orElseThrow())
                .contains("-N, --nodes=VALUE");
        assertThat(SlurmText.withoutController("squeue", List.of("--help"), Map.of()).orElseThrow())
                .contains("-h, --noheader\n");
        assertThat(SlurmText.withoutController("squeue", List.of("-h"), Map.of())).isEmpty();
    }
}
