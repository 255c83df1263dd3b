package io.stoker.model.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RetryLockTest {

    private final RetryLock lock = new RetryLock();

    @Test
    void aWaiterWithoutACarrierThreadDelaysNoOther() throws InterruptedException {
        lock.lock();
        awaitParked(Thread.ofVirtual().start(() -> lock.get(() -> true)));
        AtomicBoolean busy = new AtomicBoolean(true);
        try {
            occupyCarriers(busy);
            Thread second = Thread.ofPlatform().start(() -> lock.get(() -> true));
            awaitParked(second);

            lock.unlock();

            assertThat(second.join(Duration.ofSeconds(30))).isTrue();
        } finally {
            busy.set(false);
        }
    }

    @Test
    void anInterruptedThreadWaitsAndStaysInterrupted() throws Exception {
        var interrupted =
                new FutureTask<>(() -> {
                    Thread.currentThread().interrupt();
                    return lock.get(Thread::interrupted);
                });
        lock.lock();
        awaitParked(Thread.ofVirtual().start(interrupted));
        assertThat(interrupted.isDone()).isFalse();

        lock.unlock();

        assertThat(interrupted.get()).isTrue();
    }

    private static void occupyCarriers(AtomicBoolean busy) throws InterruptedException {
        int carriers = Runtime.getRuntime().availableProcessors();
        CountDownLatch running = new CountDownLatch(carriers);
        for (int i = 0; i < carriers; i++) {
            Thread.startVirtualThread(() -> {
                running.countDown();
                while (busy.get()) {
                    Thread.onSpinWait();
                }
            });
        }
        running.await();
    }

    private static void awaitParked(Thread thread) {
        while (thread.getState() == Thread.State.RUNNABLE) {
            Thread.yield();
        }
    }
}
