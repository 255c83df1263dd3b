package io.stoker.server.admit;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.server.admit.AdmitProgram.End;
import io.stoker.server.admit.AdmitProgram.Limits;
import io.stoker.server.admit.AdmitProgram.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdmitProgramTest {
    @TempDir Path folder;

    private static Result run(AdmitProgram program) {
        // More than a pipe holds.
        return program.run(() -> new byte[200_000], System.nanoTime());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "true # ACCEPTED # ''",
                "printf 'no\\033way' >&2; exit 1 # REFUSED # no way",
                "exit 1 # REFUSED # no reason given",
                "echo broken >&2; exit 2 # FAILED # exit code 2: broken",
                "kill -9 $$ # FAILED # exit code 137",
                "yes # FAILED # it printed more than 1648576 bytes",
                "printf '\\377' # FAILED # its output is not valid UTF-8"
            })
    void eachEnd(String command, End end, String message) {
        assertThat(run(new AdmitProgram(command, Limits.DEFAULT)))
                .isEqualTo(new Result(end, "", message));
    }

    @Test
    void aLongReasonIsCut() {
        var program = new AdmitProgram("yes | head -c 3000000 >&2; exit 1", Limits.DEFAULT);

        assertThat(run(program).message()).hasSize(2_000);
    }

    @Test
    void aTimeoutKillsTheProgramsChildren() throws Exception {
        Path pid = folder.resolve("pid");
        var limits = new Limits(1, 0, Duration.ofSeconds(1), Duration.ofSeconds(1));

        Result result = run(new AdmitProgram("sleep 60 & echo $! >" + pid + "; wait", limits));

        assertThat(result)
                .isEqualTo(new Result(End.FAILED, "", "it timed out after 1 s and was killed"));
        Optional<ProcessHandle> child =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()));
        // A zombie has no command.
        assertThat(child.flatMap(one -> one.info().command())).isEmpty();
    }

    @Test
    void runsAndWaitersAreBounded() throws Exception {
        String alone =
                "cd %s; mkdir one || exit 2; until [ -e go ]; do sleep 0.02; done; rmdir one";
        var limits = new Limits(1, 2, Duration.ofSeconds(30), Duration.ofSeconds(30));
        var program = new AdmitProgram(alone.formatted(folder), limits);
        var ends = new LinkedBlockingQueue<End>();

        for (int i = 0; i < 5; i++) {
            Thread.startVirtualThread(() -> ends.add(run(program).end()));
        }

        assertThat(List.of(ends.take(), ends.take())).containsOnly(End.BUSY);
        Files.createFile(folder.resolve("go"));
        assertThat(List.of(ends.take(), ends.take(), ends.take())).containsOnly(End.ACCEPTED);
    }
}
