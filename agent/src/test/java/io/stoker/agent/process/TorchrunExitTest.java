package io.stoker.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// The code of a rank, read from the summary of `torchrun`.
class TorchrunExitTest {

    private static String summary(int other, int first) {
        return """
        Failures:
        [1]:
          exitcode  : %d (pid: 12)
        ------------------------------------------------------------
        Root Cause (first observed failure):
        [0]:
          rank      : 0 (local_rank: 0)
          exitcode  : %d (pid: 11)
        ============================================================
        """
                .formatted(other, first);
    }

    @Test
    void isThatOfTheFirstFailure() {
        assertThat(TorchrunExit.in(summary(-15, 75))).contains(75);
    }

    @Test
    void isNoneAfterASignalOrWhenTheProgramWentOn() {
        assertThat(TorchrunExit.in(summary(75, -9))).isEmpty();
        assertThat(TorchrunExit.in(summary(75, 75) + "upload failed\n")).isEmpty();
        assertThat(TorchrunExit.in("")).isEmpty();
    }
}
