package io.stoker.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RequestThreadsTest {

    private static final int REQUESTS = 100 * RequestThreads.BATCH;

    @AutoClose private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private final RequestThreads threads = new RequestThreads(eventLoop);
    private final CountDownLatch notBegun = new CountDownLatch(REQUESTS);

    @Test
    void anotherThreadRunsBeforeABacklogOfRequestsHasEnded() throws Exception {
        AtomicBoolean busy = new AtomicBoolean(true);
        startAll(() -> {
            while (busy.get()) {
                Thread.onSpinWait();
            }
        });
        var backlog = new FutureTask<>(notBegun::getCount);
        eventLoop.submit(() -> Thread.startVirtualThread(backlog)).get();

        busy.set(false);

        assertThat(backlog.get()).isGreaterThan(RequestThreads.BATCH);
        assertThat(notBegun.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void requestsThatWaitDoNotHoldBackLaterOnes() throws Exception {
        var answer = new CompletableFuture<Boolean>();
        try {
            startAll(answer::join);

            assertThat(notBegun.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            answer.complete(true);
        }
    }

    private void startAll(Runnable handler) throws Exception {
        Runnable request =
                () -> {
                    notBegun.countDown();
                    handler.run();
                };
        for (int i = 0; i < REQUESTS; i++) {
            eventLoop.execute(() -> threads.start(request));
        }
        eventLoop.submit(() -> {}).get();
    }
}
