package io.stoker.agent.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Progress of programs that only print it.
class PrintedProgressTest {
    @TempDir Path directory;

    private static Said progress(long step, long of) {
        return new Said.Progress(step, of);
    }

    private static Said scalar(String name, double value, long step) {
        return new Said.Scalar(name, value, step);
    }

    @Test
    void understandsTheUsualWays() {
        assertThat(PrintedProgress.usual("step 1200/5000")).containsExactly(progress(1_200, 5_000));
        assertThat(
                        PrintedProgress.usual(
                                " iteration     1200/    5000 | lm loss: 2.310000E+00 | grad norm: 1.250 |"))
                .containsExactly(
                        progress(1_200, 5_000),
                        scalar("loss", 2.31, 1_200),
                        scalar("norm", 1.25, 1_200));
        assertThat(PrintedProgress.usual("global_step=40 loss=0.5"))
                .containsExactly(progress(40, 0), scalar("loss", 0.5, 40));
        assertThat(PrintedProgress.usual("{'loss': 2.5, 'learning_rate': 5e-05}"))
                .containsExactly(scalar("loss", 2.5, -1), scalar("learning_rate", 5e-5, -1));
        assertThat(PrintedProgress.usual(" 24%|##4   | 1200/5000 [01:23<04:10, 14.4it/s]"))
                .containsExactly(progress(1_200, 5_000), scalar("steps_per_second", 14.4, 1_200));
    }

    @Test
    void leavesOtherLinesAlone() {
        assertThat(PrintedProgress.usual("2026-12-17 12:00:05 INFO port=8001 ready")).isEmpty();
        assertThat(PrintedProgress.usual("stepping 12 stones; step 3.5 of the manual")).isEmpty();
        assertThat(PrintedProgress.usual("")).isEmpty();
    }

    @Test
    void leavesOutALineOfWhichItSeesOnlyTheEnd() throws IOException {
        Path log = directory.resolve("log");
        Files.writeString(log, "train_loss=2.5 ".repeat(1_000) + "\nstep 7\n");

        assertThat(new PrintedProgress(log, "").news(10_000)).containsExactly(progress(7, 0));
    }

    @Test
    void takesAJobsOwnPattern() throws IOException {
        Path log = directory.resolve("log");
        var printed = new PrintedProgress(log, "at (?<step>\\d+) err (?<err>\\S+)");
        Files.writeString(log, "at 7 err 0.25\nstep 9\nat 8 er");

        List<Said> said = printed.news(10_000);

        assertThat(said).containsExactly(progress(7, 0), scalar("err", 0.25, 7));
        assertThat(printed.news(20_000)).isEmpty();
    }

    @Test
    void saysOnceThatAPatternCannotBeUsed() throws IOException {
        Path log = directory.resolve("log");
        var printed = new PrintedProgress(log, "(?<step>(a+)+)\\2b");
        Files.writeString(log, "a".repeat(40) + "!\n");

        assertThatThrownBy(() -> printed.news(10_000)).isInstanceOf(IllegalArgumentException.class);
        assertThat(printed.news(20_000)).isEmpty();
    }
}
