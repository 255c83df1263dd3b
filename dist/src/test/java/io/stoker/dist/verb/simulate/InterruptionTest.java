package io.stoker.dist.verb.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.dist.TestWaits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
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
            TestWaits.await()
                    .until(
                            hook::getState,
                            state ->
                                    state == Thread.State.TIMED_WAITING
                                            || state == Thread.State.TERMINATED);
            assertThat(hook.isAlive()).isTrue();
            assertThat(interruption.asked()).isTrue();
        }
        hook.join();
    }
}
