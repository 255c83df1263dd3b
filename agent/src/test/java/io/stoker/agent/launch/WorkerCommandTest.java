package io.stoker.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WorkerCommandTest {
    private static final String PRINT = "printf '%s;' \"$1\"; shift\n";

    @Test
    void fragmentsRunFromTheOutsideInWithTheirOwnArguments() throws Exception {
        for (int seed = 0; seed < 30; seed++) {
            var random = new SplittableRandom(seed);
            WorkerCommand command = WorkerCommand.of(List.of("printf", "%s", "program"));
            String expected = "program";
            int shells = 0;
            boolean open = false;
            for (int layer = 0; layer < 6; layer++) {
                String word = layer + " '$(x)\" *";
                switch (random.nextInt(4)) {
                    case 0 -> {
                        command =
                                command.after(
                                        ShellFragment.supervising(
                                                "a", PRINT + "\"$@\"; printf .", word));
                        expected = word + ";" + expected + ".";
                        shells++;
                        open = true;
                    }
                    case 1 -> {
                        command = command.after(List.of("env"));
                        open = false;
                    }
                    default -> {
                        command =
                                command.after(List.of())
                                        .after(ShellFragment.preparing("b", PRINT, word));
                        expected = word + ";" + expected;
                        shells += open ? 0 : 1;
                        open = true;
                    }
                }
            }

            Process process = new ProcessBuilder(command.words()).start();

            assertThat(process.getInputStream()).as("seed %d", seed).hasContent(expected);
            assertThat(command.words()).filteredOn("/bin/sh"::equals).hasSize(shells);
        }
    }
}
