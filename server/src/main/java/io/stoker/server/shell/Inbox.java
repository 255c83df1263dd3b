package io.stoker.server.shell;

import io.stoker.control.Input;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The messages that wait for the brain's thread. Any thread posts, and only that one takes.
///
/// Not a blocking queue, at whose lock the journal and agents would wait behind requests.
final class Inbox {
    static final int MAX_BATCH = 4_096;

    private final Queue<Message> messages = new ConcurrentLinkedQueue<>();

    /// One permit for each message.
    private final Semaphore posted = new Semaphore(0);

    /// Has a permit once a message was posted that is not routine.
    private final Semaphore urgent = new Semaphore(0);

    void post(Message message) {
        messages.add(message);
        posted.release();
        if (!isRoutine(message)) {
            urgent.release();
        }
    }

    private static boolean isRoutine(Message message) {
        return message instanceof Message.ForBrain(Input input)
                && (input instanceof Input.Heartbeat || input instanceof Input.Observed);
    }

    /// Adds the oldest messages to the batch.
    ///
    /// @param nanos how long to wait for a message
    /// @param collectNanos how long of that time heartbeats and readings are left to collect, since
    ///   waking the thread costs more than handling one. Any other message ends this at once.
    void take(List<Message> batch, long nanos, long collectNanos) throws InterruptedException {
        long left = nanos;
        if (collectNanos > 0) {
            long collect = Math.min(nanos, collectNanos);
            left = urgent.tryAcquire(collect, TimeUnit.NANOSECONDS) ? 0 : nanos - collect;
        }
        urgent.drainPermits();
        if (posted.tryAcquire(left, TimeUnit.NANOSECONDS)) {
            do {
                batch.add(messages.remove());
            } while (batch.size() < MAX_BATCH && posted.tryAcquire());
        }
        if (batch.size() >= MAX_BATCH) {
            urgent.release();
        }
    }

    /// {@return the requests that came over HTTP, oldest first} The other messages stay.
    List<Message.Ask> takeCallers() {
        List<Message.Ask> asks = new ArrayList<>();
        for (var each = messages.iterator(); each.hasNext() && asks.size() < MAX_BATCH; ) {
            if (each.next() instanceof Message.Ask ask && ask.ofCaller()) {
                if (!posted.tryAcquire()) {
                    break;
                }
                each.remove();
                asks.add(ask);
            }
        }
        return asks;
    }
}
