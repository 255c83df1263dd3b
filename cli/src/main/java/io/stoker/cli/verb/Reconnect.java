package io.stoker.cli.verb;

import io.stoker.cli.core.Session;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Retries the reads of a command that waits, because jobs keep running while a controller
/// restarts. A client that has never connected fails at once: its address may be wrong.
///
/// @param log gets one message when an outage begins, and one when it ends
/// @param timeout is read when an outage begins; [#TIMEOUT] is its maximum
public record Reconnect(StokerClient client, Consumer<String> log, Supplier<Duration> timeout) {
    public static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration PAUSE = Duration.ofMillis(500);

    public Reconnect(StokerClient client, Session session) {
        this(client, session::say, () -> TIMEOUT);
    }

    /// {@return the result of a request that is safe to repeat}
    public <T> T read(Supplier<T> request) {
        try {
            return request.get();
        } catch (ClientException failure) {
            long millis = Math.min(TIMEOUT.toMillis(), timeout.get().toMillis());
            if (!failure.kind().unanswered()
                    || !client.connection().hasConnected()
                    || millis <= 0) {
                throw failure;
            }
            log.accept(
                    "warning: %s; retrying for up to %d s"
                            .formatted(
                                    String.valueOf(failure.getMessage())
                                            .lines()
                                            .findFirst()
                                            .orElse(""),
                                    Math.ceilDiv(millis, 1_000)));
            return retry(request, System.nanoTime() + millis * 1_000_000);
        }
    }

    private <T> T retry(Supplier<T> request, long deadlineNanos) {
        while (true) {
            LockSupport.parkNanos(PAUSE.toNanos());
            try {
                T result = request.get();
                log.accept("reconnected to " + client.connection().server());
                return result;
            } catch (ClientException failure) {
                if (!failure.kind().unanswered()
                        || System.nanoTime() - deadlineNanos >= 0
                        || Thread.currentThread().isInterrupted()) {
                    throw failure;
                }
            }
        }
    }
}
