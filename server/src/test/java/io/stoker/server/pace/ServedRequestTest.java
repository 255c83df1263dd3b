package io.stoker.server.pace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stoker.server.TestWaits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ServedRequestTest {
    private static long list(int items) {
        return LongStream.range(0, items).map(ServedRequest::step).sum();
    }

    @Test
    void longListsTakeTurnsWhileShorterOnesPassAndAnAbandonedOneIsDropped() throws Exception {
        int width = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        var inside = new CountDownLatch(width);
        var release = new CompletableFuture<Boolean>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < width; i++) {
                    threads.submit(() ->
                            new ServedRequest(() -> false, true)
                                    .serve(() -> {
                                        list(300_000);
                                        inside.countDown();
                                        return release.join();
                                    }));
                }
                inside.await();
                var abandoned = new ServedRequest(() -> true, true);
                var waiting = threads.submit(() -> abandoned.serve(() -> list(300_000)));

                assertThat(new ServedRequest(() -> false, true).serve(() -> list(100_000)))
                        .isPositive();
                TestWaits.await()
                        .untilAsserted(() ->
                                assertThatThrownBy(abandoned::requireCaller)
                                        .hasMessageContaining("closed"));
                release.complete(true);
                assertThatThrownBy(waiting::get)
                        .hasCauseInstanceOf(ServedRequest.DroppedException.class);
            } finally {
                release.complete(true);
            }
        }
    }
}
