package io.stoker.agent.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueryOptionsTest {
    private static CommandLine parse(String line) throws CommandLine.Misuse {
        List<String> words = List.of(line.split(" "));
        return SlurmOptions.parse(words.getFirst(), words.subList(1, words.size()));
    }

    @Test
    void optionsMayBeLateShortenedAndRepeated() throws CommandLine.Misuse {
        assertThat(parse("sacct -j 2 --job 5 -o JobID --form=State -A a").options())
                .isEqualTo(Map.of("jobs", "2,5", "format", "JobID,State", "account", "a"));
        assertThat(parse("scontrol show job 1 -o"))
                .isEqualTo(new CommandLine(Map.of("oneliner", ""), List.of("show", "job", "1")));
        assertThat(parse("squeue -o %i -o %j").options()).isEqualTo(Map.of("format", "%j"));
    }

    @Test
    void anAmbiguousOptionNamesItsPossibilities() {
        assertThatThrownBy(() -> parse("squeue --st"))
                .hasMessage("option '--st' is ambiguous; possibilities: '--states' '--start'");
    }
}
