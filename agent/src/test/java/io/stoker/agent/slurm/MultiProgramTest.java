package io.stoker.agent.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.spec.sbatch.SrunOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MultiProgramTest {
    private static final String FILE =
            "# roles\r\n0 echo first $HOME;\r\n1,3-4 echo %t \\\r\n %o\r\n2 echo 'a  %t' 50%\r\n";

    @ParameterizedTest
    @CsvSource({"0,first $HOME; last", "1,1 0 last", "2,a  %t 50% last", "4,4 2 last"})
    void eachTaskRunsItsLineAndNoShellReadsIt(String task, String output) throws Exception {
        SrunOptions line =
                MultiProgram.parse(FILE)
                        .applyTo(new SrunOptions(Map.of(), List.of("file", "last")), Map.of());
        var shell = new ProcessBuilder(line.argv());
        shell.environment().put("SLURM_PROCID", task);

        assertThat(line.options()).containsEntry("ntasks", "5");
        assertThat(shell.start().getInputStream()).hasContent(output + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "a echo", "0 echo 'open", "0- echo"})
    void aMalformedFileIsRefused(String text) {
        assertThatThrownBy(() -> MultiProgram.parse(text))
                .hasMessageStartingWith("--multi-prog: expected");
    }

    @Test
    void aTaskWithoutALineIsNamed() {
        assertThatThrownBy(() -> MultiProgram.parse(FILE).requireTasks(6))
                .hasMessageContaining("no line for task 5");
    }
}
