package io.stoker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.gateway.MemoryBudget.Payer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private final MemoryBudget memory = new MemoryBudget(1_000);

    private int fill(String service, String user, String token) {
        int taken = 0;
        while (memory.take(new Payer(service, user, token), 10)) {
            taken += 10;
        }
        return taken;
    }

    @Test
    void aUserWithManyTokensLeavesRoomForOthers() {
        assertThat(IntStream.range(0, 99).map(key -> fill("chat", "heavy", "key" + key)).sum())
                .isEqualTo(750);
        assertThat(fill("chat", "light", "a")).isEqualTo(10);
        assertThat(fill("other", "light", "a")).isEqualTo(120);
    }

    @Test
    void aSecondCallerGetsHalfOfTheRestAndReleasedMemoryComesBack() {
        assertThat(fill("chat", "heavy", "a")).isEqualTo(500);
        assertThat(fill("chat", "light", "b")).isEqualTo(250);
        memory.release(new Payer("chat", "heavy", "a"), 500);
        assertThat(fill("chat", "light", "b")).isEqualTo(250);
    }
}
