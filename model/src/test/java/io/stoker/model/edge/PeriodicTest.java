package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicTest {

    @Test
    void aTaskGoesOnAndTheFirstFailureInARowIsReported() throws InterruptedException {
        List<String> reported = new CopyOnWriteArrayList<>();
        ThreadFactory threads =
                Thread.ofPlatform()
                        .uncaughtExceptionHandler((_, cause) -> reported.add(cause.getMessage()))
                        .factory();
        CountDownLatch runs = new CountDownLatch(6);
        Runnable task =
                () -> {
                    runs.countDown();
                    if (List.of(5L, 4L, 2L).contains(runs.getCount())) {
                        throw new IllegalStateException("at " + runs.getCount());
                    }
                };

        try (var timer = Executors.newSingleThreadScheduledExecutor(threads)) {
            var _ = Periodic.schedule(timer, task, 0, 1, TimeUnit.MILLISECONDS);
            runs.await();
        }

        assertThat(reported).containsExactly("at 5", "at 2");
    }
}
