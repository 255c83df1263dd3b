package io.stoker.bench.rig;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Submits jobs to several controllers at a steady pace, as careful callers do: who gets no answer
/// asks the next controller, with the same idempotency key, until somebody has taken the job.
public final class SteadyLoad implements AutoCloseable {

    private final LiveControllers controllers;
    private final long periodNanos;
    private final long start = System.nanoTime();
    private final AtomicInteger next = new AtomicInteger();
    private final ConcurrentLinkedQueue<String> taken = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean ended;

    public SteadyLoad(LiveControllers controllers, int connections, int perSecond) {
        this.controllers = controllers;
        this.periodNanos = 1_000_000_000L / perSecond;
        for (int i = 0; i < connections; i++) {
            int first = i % controllers.count();
            threads.add(
                    Thread.ofPlatform()
                            .name("load-" + i)
                            .uncaughtExceptionHandler((_, why) -> failures.add(why))
                            .start(() -> submit(first)));
        }
    }

    private void submit(int first) {
        int asked = first;
        Optional<HttpLink> link = Optional.empty();
        while (!ended) {
            int number = next.getAndIncrement();
            sleepUntil(start + number * periodNanos);

            boolean done = false;
            while (!done && !ended) {
                try {
                    if (link.isEmpty()) {
                        link = Optional.of(controllers.connectWarily(asked));
                    }
                    done = submit(link.get(), name(number));
                } catch (IOException noAnswer) {
                    link.ifPresent(SteadyLoad::drop);
                    link = Optional.empty();
                    asked = (asked + 1) % controllers.count();
                }
            }
            if (done) {
                taken.add(name(number));
            }
        }
        link.ifPresent(SteadyLoad::drop);
    }

    /// {@return whether it was taken}
    static boolean submit(HttpLink link, String name) throws IOException {
        HttpLink.Reply reply =
                link.post(
                        "/api/v1/jobs?fields=metadata.id",
                        "{\"name\":\"%s\",\"run\":\"true\",\"held\":true}".formatted(name),
                        "Idempotency-Key: " + name);
        if (reply.status() / 100 == 2) {
            return true;
        }
        if (reply.status() == 503 || reply.status() == 429) {
            return false;
        }
        throw new IllegalStateException("a submission was refused: " + reply.body());
    }

    private static String name(int number) {
        return "load-" + number;
    }

    static void drop(HttpLink link) {
        try {
            link.close();
        } catch (IOException gone) {
            // as it should be
        }
    }

    private static void sleepUntil(long at) {
        long left = at - System.nanoTime();
        if (left > 0) {
            try {
                Thread.sleep(left / 1_000_000, (int) (left % 1_000_000));
            } catch (InterruptedException hurried) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// {@return names of the jobs that were acknowledged}
    public List<String> taken() {
        return List.copyOf(taken);
    }

    /// Waits until the load is less than a second behind its pace, so that a fault meets all of it.
    ///
    /// @throws IOException when the cluster does not keep up, or has refused a job for good
    public void awaitPace() throws IOException, InterruptedException {
        if (!failures.isEmpty()) {
            throw new IOException(failures.peek());
        }
        long until = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (System.nanoTime() - (start + next.get() * periodNanos) > 1_000_000_000L) {
            if (System.nanoTime() > until) {
                throw new IOException(
                        "perSecond: the cluster does not keep up with %d on this machine; ask for fewer"
                                .formatted(1_000_000_000L / periodNanos));
            }
            Thread.sleep(20);
        }
    }

    /// Stops, and waits for answers that are under way. What nobody took by then is given up, for
    /// there may be nobody left.
    @Override
    public void close() {
        ended = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException hurried) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
