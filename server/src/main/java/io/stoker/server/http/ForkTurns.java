package io.stoker.server.http;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Lets requests that fork the state take turns: each has the brain's thread make an image, and
/// holds a second state in memory. A user has one turn at a time, so that his burst waits behind
/// itself. Safe for any thread.
public final class ForkTurns {

    private static final int AT_ONCE = 2;
    private static final int MOST_WAITING = 32;

    /// Twice this is less than the command line waits for an answer.
    private static final long PATIENCE_SECONDS = 10;

    /// Users are spread over so many lines, so that nothing is kept for each.
    private static final int LINES = 64;

    private final Semaphore all = new Semaphore(AT_ONCE, true);
    private final List<Semaphore> lines =
            Stream.generate(() -> new Semaphore(1, true)).limit(LINES).toList();

    /// {@return what the work answers once it is this request's turn}
    ///
    /// @throws ProblemException when too many wait, or for too long
    public Reply take(Request request, Supplier<Reply> work) {
        Semaphore own = lines.get(Math.floorMod(request.caller().user().hashCode(), LINES));
        return within(own, () -> within(all, work));
    }

    private static Reply within(Semaphore line, Supplier<Reply> work) {
        try {
            if (line.getQueueLength() >= MOST_WAITING
                    || !line.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.OVERLOADED,
                                "too many estimates are in progress; retry in a second"));
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new ProblemException(
                    Problem.of(ProblemCode.NOT_READY, "the server is shutting down"));
        }
        try {
            return work.get();
        } finally {
            line.release();
        }
    }
}
