package io.stoker.agent.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SaidLineTest {

    @Test
    void readsACheckpointWithEverythingAboutIt() {
        assertThat(
                        SaidLine.read(
                                "checkpoint --step 1200 --path /ckpt/a b.pt --bytes 7 --seconds 1.5 --part 3/8"))
                .containsExactly(new Said.Checkpoint(1_200, "/ckpt/a b.pt", 7, 1_500, 3, 8));
    }

    @Test
    void readsACheckpointThatSaysOnlyWhereItIs() {
        assertThat(SaidLine.read("checkpoint --path x"))
                .containsExactly(new Said.Checkpoint(-1, "x", -1, -1, 0, 1));
    }

    @Test
    void readsARefusalWithItsReason() {
        assertThat(SaidLine.read("checkpoint refused --reason in the middle of an epoch"))
                .containsExactly(new Said.Refusal("in the middle of an epoch"));
    }

    @Test
    void readsProgressWithItsNumbers() {
        assertThat(SaidLine.read("progress --step 5 --of 9 --loss nan --samples-per-second 12.5"))
                .containsExactly(
                        new Said.Progress(5, 9),
                        new Said.Scalar("loss", Double.NaN, 5),
                        new Said.Scalar("samples_per_second", 12.5, 5));
    }

    @Test
    void readsANumberByName() {
        assertThat(SaidLine.read("scalar eval/accuracy 0.93 --step 5"))
                .containsExactly(new Said.Scalar("eval/accuracy", 0.93, 5));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hello world | begins with checkpoint, progress, scalar or joined, found 'hello'",
                "checkpoint --step 5 | expected --path",
                "checkpoint --stpe 5 --path x | expected the options --step",
                "checkpoint --step five --path x | --step: expected a whole number of 0 or more, found 'five'",
                "checkpoint --step -5 --path x | found '-5'",
                "checkpoint --path x --part 8/8 | such as 0/8 to 7/8, found 8/8",
                "checkpoint --path x --seconds -1 | --seconds",
                "checkpoint saved --path x | expected 'checkpoint --step N --path P'",
                "progress | expected --step",
                "scalar loss | expected 'scalar NAME VALUE --step N'",
                "scalar loss high --step 1 | VALUE: expected a number, found 'high'",
            })
    void saysWhatWasExpected(String line, String complaint) {
        assertThatThrownBy(() -> SaidLine.read(line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(complaint);
    }
}
