package io.stoker.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.model.Rejection;
import org.junit.jupiter.api.Test;

class StoredTextTest {

    private static String tooLarge(int fitting, String wants) {
        String why = "each wants %s on one real node".formatted(wants);
        return StoredText.plain(new Rejection.GangTooLarge(1, 2, fitting, why).message());
    }

    @Test
    void leavesOutAmountsOfZero() {
        assertThat(tooLarge(0, "6 GPUs, 0 thousandths of a core, 0 MiB"))
                .isEqualTo(
                        "workers: 2 requested, but no such worker fits on this cluster even when"
                                + " it is empty (each needs 6 GPUs on one real node)");
    }

    @Test
    void usesSingularsAndCores() {
        assertThat(tooLarge(1, "1 GPUs of type H100, 2500 thousandths of a core, 512 MiB"))
                .contains(
                        "at most 1 such worker fits",
                        "each needs 1 GPU of type H100, 2.5 cores, 512 MiB of memory on one");
    }

    @Test
    void keepsOtherMessages() {
        assertThat(StoredText.plain("rank 0: exit 1")).isEqualTo("rank 0: exit 1");
    }
}
