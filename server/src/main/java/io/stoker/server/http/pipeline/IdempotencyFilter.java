package io.stoker.server.http.pipeline;

import io.stoker.server.http.Asking;
import io.stoker.server.http.IdempotencyKeys;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.metrics.HttpMetrics;
import io.stoker.server.view.HeapUse;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a request with an `Idempotency-Key` safe to repeat, in the way that its route says.
final class IdempotencyFilter implements Filter {
    private static final Logger LOG = LoggerFactory.getLogger(IdempotencyFilter.class);

    private final HttpMetrics metrics;
    private final Replays replays =
            new Replays(HeapUse.limit(Runtime.getRuntime().maxMemory() / 32));
    private final AtomicLong misusedInMinute = new AtomicLong(Long.MIN_VALUE);

    IdempotencyFilter(HttpMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public Reply apply(Request request, Route.Handler next) {
        Optional<String> key = request.header("idempotency-key");
        if (key.isEmpty()) {
            return next.handle(request);
        }
        return switch (request.route().idempotency()) {
            case NONE -> next.handle(request);
            case BY_HANDLER -> submitted(request, next);
            case BY_CACHE -> cached(request, next, key.get());
        };
    }

    /// The journal knows these keys; here it is only counted what it said.
    private Reply submitted(Request request, Route.Handler next) {
        try {
            Reply reply = next.handle(request);
            if (reply.headers().containsKey("Idempotency-Replayed")) {
                metrics.replayed("replayed");
            }
            return reply;
        } catch (ProblemException refused) {
            if (refused.problem().code() == ProblemCode.IDEMPOTENCY_KEY_REUSED) {
                misused(request);
            }
            throw refused;
        }
    }

    /// The log names one in a minute: a script in a loop shall not fill it.
    private void misused(Request request) {
        metrics.replayed("mismatch");
        long minute = TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
        if (misusedInMinute.getAndSet(minute) != minute) {
            LOG.warn(
                    "request {} of user '{}' refused: its Idempotency-Key was already used for another request",
                    request.id(),
                    request.caller().user());
        }
    }

    private Reply cached(Request request, Route.Handler next, String sent) {
        String key = IdempotencyKeys.own(request, sent);
        long now = System.currentTimeMillis();
        return switch (replays.claim(key, request.path(), request.body(), now)) {
            case Replays.Misused _ -> {
                misused(request);
                throw new ProblemException(
                        Problem.of(
                                ProblemCode.IDEMPOTENCY_KEY_REUSED,
                                "Idempotency-Key %s was already used for another request"
                                        .formatted(sent)));
            }
            case Replays.Known known -> replayed(known.reply());
            case Replays.Fresh _ -> first(request, next, key);
        };
    }

    private Reply first(Request request, Route.Handler next, String key) {
        boolean kept = false;
        try {
            Reply reply = next.handle(request);
            if (reply instanceof Reply.Full full) {
                replays.keep(key, full);
                kept = true;
            }
            return reply;
        } finally {
            if (!kept) {
                replays.forget(key);
            }
        }
    }

    private Reply replayed(CompletableFuture<Reply.Full> earlier) {
        try {
            Reply.Full reply = Asking.await(earlier);
            metrics.replayed("replayed");
            return reply.with("Idempotency-Replayed", "true");
        } catch (CancellationException notCarriedOut) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.NOT_READY,
                            "the first request with this key was refused; send it again"));
        }
    }
}
