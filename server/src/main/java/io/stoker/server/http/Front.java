package io.stoker.server.http;

import io.stoker.server.metrics.HttpMetrics;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Leads each request through the gate to its route, and turns whatever goes wrong into a problem.
/// Safe for any thread.
final class Front {

    /// Largest body that is read: 1 MiB, far above any job file.
    static final int MAX_BODY_BYTES = 1 << 20;

    /// Largest body of who shows no token: enough to sign in.
    static final int MAX_STRANGER_BYTES = 32 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Front.class);

    private final RouteTable routes;
    private final Gate gate;
    private final Entrance entrance;
    private final HttpMetrics metrics;
    private final Relay relay;
    private final Replays replays = new Replays();
    private final AtomicLong misusedInMinute = new AtomicLong(Long.MIN_VALUE);

    /// @param relay finds the controller that can answer
    Front(RouteTable routes, Gate gate, Entrance entrance, Relay relay, HttpMetrics metrics) {
        this.relay = relay;
        this.entrance = entrance;
        this.routes = routes;
        this.gate = gate;
        this.metrics = metrics;
    }

    RouteTable routes() {
        return routes;
    }

    /// {@return whether a request shows a token that counts}
    boolean knows(Request request) {
        try {
            gate.identify(request, false);
            return true;
        } catch (ProblemException stranger) {
            return false;
        }
    }

    /// {@return the answer to a request, whatever it is}
    ///
    /// @param body what came with it; a body that was too large comes as empty together with
    ///   `tooLarge`
    Reply answer(Request request, boolean tooLarge) {
        long began = System.nanoTime();
        RouteTable.Match match;
        try {
            match = routes.find(request.method(), request.path());
        } catch (ProblemException broken) {
            return problem(broken.problem(), request);
        }
        String template =
                match instanceof RouteTable.Found found ? found.route().template() : "unknown";
        metrics.began(template);
        Reply reply = guarded(request, match, tooLarge);
        long size = reply instanceof Reply.Full full ? full.body().length : 0;
        metrics.ended(request.method(), template, reply.status(), size, System.nanoTime() - began);
        return reply;
    }

    private Reply guarded(Request request, RouteTable.Match match, boolean tooLarge) {
        try {
            return answer(request, match, tooLarge);
        } catch (ProblemException expected) {
            return problem(expected.problem(), request);
        } catch (RuntimeException mistake) {
            LOG.error(
                    "request {} {} {}: {}",
                    request.id(),
                    request.method(),
                    request.path(),
                    mistake,
                    mistake);
            return internal(request);
        }
    }

    private Reply answer(Request request, RouteTable.Match match, boolean tooLarge) {
        Optional<Problem> refusal = gate.refusal(request);
        if (refusal.isPresent()) {
            metrics.refused(refusal.get().code().code());
            return problem(refusal.get(), request);
        }
        return switch (match) {
            case RouteTable.Nothing nothing ->
                    problem(
                            Problem.of(
                                    ProblemCode.UNKNOWN_PATH,
                                    "%s is not a path of this server; GET / lists them"
                                            .formatted(request.path())),
                            request);
            case RouteTable.OtherMethods other -> otherMethod(request, other);
            case RouteTable.Found found -> found(request, found, tooLarge);
        };
    }

    private static Reply otherMethod(Request request, RouteTable.OtherMethods other) {
        String allowed = String.join(", ", other.allowed());
        if (request.method().equals("OPTIONS")) {
            return Reply.empty(204).with("Allow", allowed);
        }
        String detail =
                "%s: expected %s, found %s".formatted(request.path(), allowed, request.method());
        return problem(Problem.of(ProblemCode.METHOD_NOT_ALLOWED, detail), request)
                .with("Allow", allowed);
    }

    private Reply found(Request request, RouteTable.Found found, boolean tooLarge) {
        Request routed = request.withPathValues(found.pathValues());
        Route route = found.route();
        return entrance.enter(
                routed,
                route,
                known -> {
                    if (tooLarge) {
                        int most = knows(request) ? MAX_BODY_BYTES : MAX_STRANGER_BYTES;
                        throw new ProblemException(
                                Problem.of(
                                        ProblemCode.BODY_TOO_LARGE,
                                        "the body is over %d bytes".formatted(most)));
                    }
                    // The leader looks at the token again: nothing that is passed on says who was
                    // let in here.
                    return relay.answer(known, route, own -> handled(own, route));
                });
    }

    private Reply handled(Request request, Route route) {
        Optional<String> key = request.header("idempotency-key");
        if (key.isPresent() && route.submits()) {
            return submitted(request, route);
        }
        return key.isEmpty()
                        || route.access() == Route.Access.EVERYBODY
                        || !request.method().equals("POST")
                        || route.body().equals("TokenWish")
                ? route.handler().handle(request)
                : once(request, route, key.get());
    }

    /// The journal knows these keys; here it is only counted what it said.
    private Reply submitted(Request request, Route route) {
        try {
            Reply reply = route.handler().handle(request);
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
                    "request {} of user '{}' refused: its Idempotency-Key came before with another request",
                    request.id(),
                    request.caller().user());
        }
    }

    private Reply once(Request request, Route route, String sent) {
        String key = IdempotencyKeys.own(request, sent);
        long now = System.currentTimeMillis();
        return switch (replays.claim(key, request.path(), request.body(), now)) {
            case Replays.Misused misused -> {
                misused(request);
                yield problem(
                        Problem.of(
                                ProblemCode.IDEMPOTENCY_KEY_REUSED,
                                "Idempotency-Key %s came before with another request"
                                        .formatted(sent)),
                        request);
            }
            case Replays.Known known -> replayed(request, known.reply());
            case Replays.Fresh fresh -> {
                boolean kept = false;
                try {
                    Reply reply = route.handler().handle(request);
                    if (reply instanceof Reply.Full full) {
                        replays.keep(key, full);
                        kept = true;
                    }
                    yield reply;
                } finally {
                    if (!kept) {
                        replays.forget(key);
                    }
                }
            }
        };
    }

    private Reply replayed(Request request, CompletableFuture<Reply.Full> earlier) {
        try {
            Reply.Full reply = Asking.await(earlier);
            metrics.replayed("replayed");
            return reply.with("Idempotency-Replayed", "true");
        } catch (CancellationException notCarriedOut) {
            return problem(
                    Problem.of(
                            ProblemCode.NOT_READY,
                            "the first request with this key was refused; send it again"),
                    request);
        }
    }

    private static Reply.Full problem(Problem problem, Request request) {
        return Reply.problem(problem, request.path(), request.id());
    }

    private static Reply internal(Request request) {
        return problem(
                Problem.of(
                        ProblemCode.INTERNAL,
                        "an unexpected state; the log has it under " + request.id()),
                request);
    }
}
