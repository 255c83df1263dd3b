package io.stoker.agent.workdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Cause;
import io.stoker.model.ResultRules;
import io.stoker.model.WorkerExit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a worker must have left when it says that it succeeded.
class OutputPromiseTest {
    @TempDir Path folder;

    private WorkerExit end(int rank, String... promised) {
        return OutputPromise.of(new ResultRules(List.of(promised), 0), folder, rank, 0).check();
    }

    @Test
    void findsPathsAndPatternsBelowTheFolder() throws IOException {
        Files.createDirectories(folder.resolve("metrics/day"));
        Files.createFile(folder.resolve("model.pt"));
        Files.createFile(folder.resolve("metrics/day/a.json"));

        assertThat(
                        end(
                                0,
                                "model.pt",
                                "metrics/",
                                "*.pt",
                                "model.p?",
                                "metrics/*/a.json",
                                "**/a.json",
                                "**/model.pt",
                                "metrics/**"))
                .isEqualTo(WorkerExit.SUCCESS);
        for (String missing :
                List.of("model", "*.json", "metrics/*.json", "model.pt?", "[m]odel.pt", "m.del*")) {
            assertThat(end(0, "model.pt", missing).cause())
                    .as(missing)
                    .isEqualTo(Cause.MISSING_OUTPUT);
        }
        assertThat(end(0, "model").message())
                .startsWith("it ended with exit code 0, but without its output 'model'");
    }

    @Test
    void asksEachWorkerForItsOwnPartAndTheFirstForTheRest() throws IOException {
        Files.createFile(folder.resolve("part-1"));

        assertThat(end(1, "all", "part-{rank}")).isEqualTo(WorkerExit.SUCCESS);
        assertThat(end(2, "all", "part-{rank}").message()).contains("'part-2'");
        assertThat(end(0, "all", "part-{rank}").message()).contains("'all'");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void manyStarsDoNotTakeYears() throws IOException {
        Files.createFile(folder.resolve("a".repeat(60)));

        assertThat(end(0, "*a".repeat(20) + "*b").cause()).isEqualTo(Cause.MISSING_OUTPUT);
    }

    @Test
    void ignoresNotesThatAWorkerOverwrote() throws IOException {
        var directory = new WorkerDirectory(folder);
        new OutputPromise(folder, List.of("x".repeat(16 << 20))).write(directory);
        assertThat(OutputPromise.of(directory).check()).isEqualTo(WorkerExit.SUCCESS);
        DiskNote disk = DiskNote.of(directory);
        for (String text : List.of("limit many", "limit 5" + " ".repeat(1 << 20))) {
            Files.writeString(disk.file(), text);
            assertThat(disk.limitMib()).isZero();
        }
    }
}
