package io.stoker.dist.verb.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class InterruptionTest {
    @Test
    void theProcessDoesNotWaitForWorkThatStillReadsItsInput() {
        try (var interruption = new Interruption()) {
            interruption.interrupted();

            assertThat(interruption.asked()).isTrue();
        }
    }

    @Test
    void theProcessWaitsUntilWorkThatHasBegunIsWritten() throws InterruptedException {
        Thread hook;
        try (var interruption = new Interruption()) {
            assertThat(interruption.asked()).isFalse();
            hook = Thread.ofPlatform().start(interruption::interrupted);
            while (hook.isAlive() && hook.getState() != Thread.State.TIMED_WAITING) {
                LockSupport.parkNanos(1_000_000);
            }
            assertThat(hook.isAlive()).isTrue();
            assertThat(interruption.asked()).isTrue();
        }
        hook.join();
    }
}
