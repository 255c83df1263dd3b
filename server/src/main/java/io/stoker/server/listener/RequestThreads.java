package io.stoker.server.listener;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Starts a virtual thread for each request, in order, and under load in batches. Belongs to the
/// event loop.
///
/// The JDK's carrier threads stay with one submitter's queue until it is empty. An unbroken stream
/// of new requests would starve every thread that an answer or a timeout has woken.
final class RequestThreads {

    static final int BATCH = 32 * Runtime.getRuntime().availableProcessors();

    private final Executor eventLoop;

    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private final AtomicInteger withoutCarrier = new AtomicInteger();
    private int inBatch;

    RequestThreads(Executor eventLoop) {
        this.eventLoop = eventLoop;
    }

    void start(Runnable request) {
        if (inBatch < BATCH && withoutCarrier.get() == 0) {
            inBatch = 0;
        }
        waiting.add(request);
        fillBatch();
    }

    private void fillBatch() {
        while (inBatch < BATCH && waiting.poll() instanceof Runnable request) {
            withoutCarrier.incrementAndGet();
            Thread.startVirtualThread(() -> {
                withoutCarrier.decrementAndGet();
                request.run();
            });
            if (++inBatch == BATCH) {
                Thread.startVirtualThread(this::endBatch);
            }
        }
    }

    private void endBatch() {
        // Resumes through the timer's queue, so a carrier must first look at other queues.
        LockSupport.parkNanos(1);
        try {
            eventLoop.execute(() -> {
                inBatch = 0;
                fillBatch();
            });
        } catch (RejectedExecutionException stopped) {
            // The connections of the waiting requests are closed.
        }
    }
}
