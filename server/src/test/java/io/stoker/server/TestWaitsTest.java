package io.stoker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it replaces the JVM's handler")
class TestWaitsTest {

    @Test
    void failsWithTheLastValue() {
        var wait = TestWaits.await().atMost(Duration.ofSeconds(1));

        assertThatThrownBy(() -> wait.until(() -> "PENDING", "RUNNING"::equals))
                .hasMessageContaining("PENDING");
    }

    @Test
    void keepsTheHandlerOfUncaughtExceptions() {
        var before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.UncaughtExceptionHandler own = (_, failure) -> failure.printStackTrace();
        Thread.setDefaultUncaughtExceptionHandler(own);
        try {
            var during =
                    TestWaits.await().until(Thread::getDefaultUncaughtExceptionHandler, _ -> true);

            assertThat(during).isSameAs(own);
            assertThat(Thread.getDefaultUncaughtExceptionHandler()).isSameAs(own);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }
}
