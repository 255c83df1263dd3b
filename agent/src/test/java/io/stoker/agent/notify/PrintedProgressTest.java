package io.stoker.agent.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Progress of programs that only print it.
class PrintedProgressTest {
    @TempDir Path directory;

    private static Said progress(long step, long of) {
        return new Said.Progress(step, of);
    }

    private static Said scalar(String name, double value, long step) {
        return new Said.Scalar(name, value, step);
    }

    /// {@return what the last of the lines says}
    private static List<Said> usual(String... lines) {
        var reader = new UsualProgress();
        return Stream.of(lines).map(reader::read).toList().getLast();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'loss': '1e-05', 'grad_norm': 'nan'}             ; loss=1.0E-5 grad_norm=NaN
                    {"loss": "2", "lr": 0.00012345678901234567}       ; loss=2.0 lr=1.2345678901234567E-4
                    {'eval_f1': np.float64(0.5), 'eval_runtime': '2'} ; eval_f1=0.5 eval_runtime=2.0
                    Loss: tensor(2.5, device='cuda:0')                ; Loss=2.5 loss=2.5
                    `\033[31mstep: 7 \033[32mloss:  8.5\033[39m`      ; loss=8.5
                    step 250: train loss 1.5, val loss 2.5            ; loss=1.5 val_loss=2.5
                    step 5 loss: 1, valid loss: 2, lr: 3              ; loss=1.0 val_loss=2.0 lr=3.0
                    step 9 loss nan lr=1                              ; loss=NaN lr=1.0
                    step 9 loss -nan                                  ; loss=NaN
                    step 9 loss inf                                   ; loss=Infinity
                    {"loss": -Infinity}                               ; loss=-Infinity
                    step 9 loss -0.5                                  ; loss=-0.5
                    step 9 loss 1e+30                                 ; loss=1.0E30
                    loss=100000000000000000000.0000                   ; loss=1.0E20
                    step 9 loss information lr=1                      ; lr=1.0
                    val loss: 2 train loss: 1                         ; val_loss=2.0 loss=1.0
                    [eval] step 100 loss=2 acc=3                      ; eval_loss=2.0 eval_acc=3.0
                    Test set: Average loss: 0.5                       ; test_loss=0.5
                    step=3 split=val loss=2                           ; val_loss=2.0
                    test.py run=test /data/val step 3 loss=2          ; loss=2.0
                    eval_loss               =      2.5                ; eval_loss=2.5
                    """)
    void namesTheNumbersOfALine(String line, String numbers) {
        assertThat(usual(line))
                .filteredOn(Said.Scalar.class::isInstance)
                .map(Said.Scalar.class::cast)
                .map(one -> one.name() + "=" + one.value())
                .containsExactly(numbers.split(" "));
    }

    @Test
    void anEvaluationMovesTheStepOnlyIfItNamesTheTrainings() {
        String training = "step 90/500 loss=1";

        assertThat(usual(training, "Validation step 3/10 loss=2"))
                .containsExactly(scalar("val_loss", 2, 90));
        assertThat(usual(training, "Evaluating: 30%|###  | 3/10 [00:01<00:02, 3it/s, loss=2]"))
                .containsExactly(scalar("eval_loss", 2, 90));
        assertThat(usual(training, "eval at step 100: loss=2"))
                .containsExactly(progress(100, 0), scalar("eval_loss", 2, 100));
        assertThat(usual("Evaluating: 30%|###  | 3/10 [")).containsExactly(progress(3, 10));
    }

    @Test
    void aSecondTrainingCountsFromItsFirstLoss() {
        String first = " 50%|##  | 2/4 [";
        String second = " 20%|#   | 2/10 [";

        assertThat(usual(first, "{'loss': 1}", second)).isEmpty();
        assertThat(usual(first, "{'loss': 1}", second, "{'loss': 3}", second))
                .containsExactly(progress(2, 10));
    }

    @Test
    void countsEpochsOnlyIfTheirBarBeginsAnew() {
        assertThat(usual("Epoch 2/3:  0%|  | 0/10 [", "Epoch 2/3: 40%|# | 4/10 ["))
                .containsExactly(progress(14, 30));
        assertThat(usual("Epoch 1:  0%|  | 0/30 [", "Epoch 2: 47%|# | 14/30 ["))
                .containsExactly(progress(14, 30));
        assertThat(usual("Steps:  47%|# | 14/30 [, loss=2]")).startsWith(progress(14, 30));
    }

    @Test
    void aCounterThatHasStoppedLendsItsStepOnce() {
        assertThat(usual("step 7", "loss=2")).containsExactly(scalar("loss", 2, 7));
        assertThat(usual("step 7", "loss=2", "loss=1")).containsExactly(scalar("loss", 1, -1));
    }

    @Test
    void understandsTheUsualWays() {
        assertThat(usual("step 1200/5000")).containsExactly(progress(1_200, 5_000));
        assertThat(
                        usual(
                                " iteration     1200/    5000 | lm loss: 2.310000E+00 | grad norm: 1.250 |"))
                .containsExactly(
                        progress(1_200, 5_000),
                        scalar("loss", 2.31, 1_200),
                        scalar("norm", 1.25, 1_200));
        assertThat(usual("global_step=40 loss=0.5"))
                .containsExactly(progress(40, 0), scalar("loss", 0.5, 40));
        assertThat(usual("{'loss': 2.5, 'learning_rate': 5e-05}"))
                .containsExactly(scalar("loss", 2.5, -1), scalar("learning_rate", 5e-5, -1));
        assertThat(usual(" 24%|##4   | 1200/5000 [01:23<04:10, 14.4it/s]"))
                .containsExactly(progress(1_200, 5_000), scalar("steps_per_second", 14.4, 1_200));
    }

    @Test
    void leavesOtherLinesAlone() {
        assertThat(usual("2026-12-17 12:00:05 INFO port=8001 ready")).isEmpty();
        assertThat(usual("stepping 12 stones; step 3.5 of the manual")).isEmpty();
        assertThat(usual("")).isEmpty();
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
