package io.stoker.agent.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SpawnTest {

    @TempDir Path directory;

    private Optional<Spawn.Child> start(String... argv) {
        Optional<Spawn> spawn = Spawn.find();
        assumeTrue(spawn.isPresent(), "needs glibc 2.34");
        return spawn.get()
                .start(List.of(argv), Map.of("WORD", "a b"), directory, directory.resolve("log"));
    }

    @Test
    void aProgramLeadsItsSessionAndHasNothingOfOurs() throws Exception {
        String script =
                "echo $WORD$HOME >&2; pwd; cut -d' ' -f6 /proc/$$/stat; ls /proc/$$/fd; exit 7";
        Spawn.Child child = start("/bin/sh", "-c", script).orElseThrow();

        assertThat(child.code().get()).isEqualTo(7);
        assertThat(Files.readAllLines(directory.resolve("log")))
                .containsExactly(
                        "a b", directory.toRealPath().toString(), "" + child.pid(), "0", "1", "2");
        assertThat(Path.of("/proc/" + child.pid())).as("no zombie").doesNotExist();
    }

    @Test
    void noSignalIsBlocked() throws Exception {
        start("/bin/grep", "SigBlk", "/proc/self/status").orElseThrow().code().get();

        assertThat(directory.resolve("log")).content().matches("SigBlk:\\s+0+\n");
    }

    @Test
    void aSignalIsToldAsAShellTellsIt() throws Exception {
        assertThat(start("/bin/sh", "-c", "kill -KILL $$").orElseThrow().code().get())
                .isEqualTo(137);
    }

    @Test
    void whatCannotBeStartedAsItIsIsNotStarted() {
        assertThat(start("/no/such/program")).isEmpty();
        assertThat(start("/bin/echo", "cut\0off")).isEmpty();
    }
}
