package io.stoker.agent.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.agent.account.UserFiles;
import io.stoker.model.checkpoint.CheckpointReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedFilesTest {
    /// With many, a walk meets a rename even where both threads share one core.
    private static final int FILES = 500;

    @TempDir private Path folder;

    @Test
    void aCheckpointCountsWhileAnotherRankRenamesItsFiles() throws Exception {
        Path step = Files.createDirectory(folder.resolve("step-1"));
        Files.writeString(step.resolve("rank1.pt"), "weights");
        for (int i = 0; i < FILES; i++) {
            Files.createFile(step.resolve(i + ".tmp0"));
        }
        Path none = folder.resolve("none");
        var places =
                new Places(
                        none,
                        none,
                        folder,
                        folder,
                        _ -> true,
                        FileTime.fromMillis(0),
                        _ -> {},
                        none,
                        "",
                        "",
                        UserFiles.AGENT,
                        Optional.empty());
        var said = new Said.Checkpoint(1, "step-1", 7, 0, 0, 1);
        var otherRank =
                new FutureTask<>(() -> {
                    for (int round = 0; round < 20; round++) {
                        for (int i = 0; i < FILES; i++) {
                            Files.move(
                                    step.resolve(i + ".tmp" + round),
                                    step.resolve(i + ".tmp" + (round + 1)));
                        }
                    }
                    return step;
                });
        Thread writer = Thread.ofPlatform().start(otherRank);

        try {
            do {
                CheckpointReport report = SavedFiles.check(said, places, 0);
                assertThat(report.outcome())
                        .as("%s", report)
                        .isEqualTo(CheckpointReport.Outcome.SAVED);
            } while (writer.isAlive());
        } finally {
            otherRank.get();
        }
    }
}
