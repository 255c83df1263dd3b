package io.stoker.server.http.pipeline;

import io.stoker.api.WaitHeaders;
import io.stoker.model.edge.Frames;
import io.stoker.raft.api.JournalMember;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import io.stoker.server.port.Controller;
import io.stoker.server.port.LeaderLookout;
import io.stoker.server.port.Members;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;

/// Lets each request be answered by the controller that can: this one, or the leader, to whom it is
/// passed on with the caller's own headers, so that the leader checks who calls. While there is no
/// leader, requests wait for one.
final class Relay implements Filter, AutoCloseable {

    /// How long a request waits for a leader after the election timeout has passed.
    private static final long LEADER_MILLIS = 3_000;

    /// How long a read that was under way when its leader was lost waits for the next one.
    private static final long INTERRUPTED_MILLIS = 10_000;

    /// Longest silence of a leader that is asked: as long as it waits for its own answers, and
    /// some.
    private static final long ANSWER_MILLIS = 35_000;

    private static final long LOOK_MILLIS = 100;
    private static final long STREAM_LOOK_MILLIS = 500;
    private static final long PAUSE_MILLIS = 10;
    private static final Duration CONNECT = Duration.ofSeconds(1);

    /// Says that a request was passed on once: nobody passes it on again.
    static final String RELAYED = "stoker-relayed";

    private static final String CONSISTENT = "stoker-consistent";
    private static final String EVENTS = "text/event-stream";
    private static final String REPLACED = "this controller is no longer the leader";
    private static final String KEY = "idempotency-key";

    /// What callers say that handlers read. `Origin` is not among it: it was compared with the name
    /// by which the caller knows this controller.
    private static final List<String> PASSED_ON =
            List.of(
                    "accept",
                    "authorization",
                    "content-type",
                    KEY,
                    "if-match",
                    "if-none-match",
                    "last-event-id",
                    "stoker-time-zone",
                    CONSISTENT,
                    WaitHeaders.MILLIS,
                    WaitHeaders.FOR,
                    "user-agent",
                    "x-stoker-csrf",
                    "x-stoker-user");

    private static final List<String> OF_THE_CONNECTION =
            List.of("connection", "content-length", "date", "keep-alive", "transfer-encoding");

    private final Controller controller;
    private final LeaderLookout lookout;
    private final HttpClient client;
    private final String scheme;
    private final TunnelRelay tunnels;
    private final String keyPrefix = "relay-" + UUID.randomUUID() + "-";
    private final AtomicLong keysMade = new AtomicLong();

    /// What came of a request that was passed on.
    private sealed interface Passed {
        record Answered(Reply reply) implements Passed {}

        /// It did not arrive, or at a controller that does not lead.
        record NotDone() implements Passed {}

        /// It may have been done, and may be asked for again.
        record Unanswered() implements Passed {}
    }

    /// @param tls how other controllers are called; absent where they speak plainly
    Relay(Controller controller, Optional<SSLContext> tls) {
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)

                        // Nothing that it runs waits, and each change of thread costs as much as
                        // the work.
                        .executor(Runnable::run)
                        .connectTimeout(CONNECT);
        tls.ifPresent(builder::sslContext);
        this.client = builder.build();
        this.tunnels = new TunnelRelay(tls);
        this.scheme = tls.isPresent() ? "https://" : "http://";
        this.controller = controller;
        this.lookout = controller.lookout();
    }

    /// {@return the answer of whoever can give it}
    ///
    /// @param here asks this controller
    @Override
    public Reply apply(Request request, Route.Handler here) {
        Route route = request.route();
        if (route.permission().isEmpty() && route.source() != Route.Source.LEADER) {
            return here.handle(request);
        }
        boolean consistent =
                request.query().flag("consistent")
                        || request.header(CONSISTENT).filter("true"::equals).isPresent();
        return switch (route.source()) {
            case SELF -> here.handle(request);
            case VIEWS ->
                    consistent || outdated()
                            ? byLeader(request, route, consistent, here)
                            : marked(here.handle(request));
            case LEADER -> byLeader(request, route, consistent, here);
        };
    }

    /// {@return whether views are far older than the leader's last word, by which their age is
    /// told}
    private boolean outdated() {
        return controller.members().replaying() && lookout.now() instanceof LeaderLookout.There;
    }

    private Reply marked(Reply reply) {
        if (controller.views().ready() || !(reply instanceof Reply.Full full)) {
            return reply;
        }
        return full.with("Stoker-Role", "follower")
                .with("Stoker-Age-Millis", Long.toString(controller.members().heardMillis()));
    }

    private Reply byLeader(Request request, Route route, boolean consistent, Route.Handler here) {
        Members members = controller.members();
        long untilElection = Math.max(0, members.electionMillis() - members.heardMillis());
        Reply reply = byLeader(request, route, consistent, here, untilElection + LEADER_MILLIS);
        // The controller that the caller is connected to resumes.
        return reply instanceof Reply.Live live
                        && live.headers().keySet().stream()
                                .anyMatch("content-disposition"::equalsIgnoreCase)
                        && !request.changes()
                        && request.header(RELAYED).isEmpty()
                ? ResumedDownload.of(
                        live, () -> byLeader(request, route, consistent, here, INTERRUPTED_MILLIS))
                : reply;
    }

    private Reply byLeader(
            Request request, Route route, boolean consistent, Route.Handler here, long waitMillis) {
        long until = now() + waitMillis;
        Request sent = safeWithKey(route) ? keyed(request) : request;
        boolean repeatable =
                safeWithKey(route) || List.of("GET", "HEAD", "PUT").contains(request.method());
        boolean maybeDone = false;
        do {
            switch (lookout.await(until - now())) {
                case LeaderLookout.Here() -> {
                    if (!consistent || upToDate(until - now())) {
                        // The last leader may have taken it, under the key that it was given here.
                        Request own = maybeDone ? sent : request;
                        try {
                            return whileLeading(own, here);
                        } catch (ProblemException lost) {
                            if (!mayAskAgain(lost, own, route)) {
                                throw lost;
                            }
                            maybeDone |=
                                    !request.changes()
                                            || lost.problem().code() == ProblemCode.UNCERTAIN;
                        }
                    }
                }
                case LeaderLookout.There(JournalMember leader) -> {
                    if (request.header(RELAYED).isPresent()) {
                        throw givenUp(request, maybeDone, ProblemCode.NOT_LEADER, REPLACED);
                    }
                    switch (passOn(sent, leader, repeatable, until)) {
                        case Passed.Answered(Reply reply) -> {
                            return reply;
                        }
                        case Passed.Unanswered() -> maybeDone = true;
                        case Passed.NotDone() -> {}
                    }
                }
                case LeaderLookout.Nobody() -> {
                    // The time is over.
                }
            }
            if (maybeDone && !request.changes() && waitMillis < INTERRUPTED_MILLIS) {
                return byLeader(request, route, consistent, here, INTERRUPTED_MILLIS);
            }
            pause();
        } while (now() < until);
        throw givenUp(
                request,
                maybeDone,
                ProblemCode.NO_LEADER,
                "there was no leader for %d s: a majority of the controllers must run and reach each other"
                        .formatted(waitMillis / 1_000));
    }

    /// Agents leave a controller that stops leading, so what it has read meanwhile may lack their
    /// part.
    private Reply whileLeading(Request request, Route.Handler here) {
        if (request.changes()) {
            return here.handle(request);
        }
        try {
            Reply reply = here.handle(request);
            if (controller.views().ready() || reply instanceof Reply.Tunnel) {
                return reply;
            }
        } catch (ProblemException failed) {
            if (controller.views().ready()) {
                throw failed;
            }
        }
        throw new ProblemException(Problem.of(ProblemCode.NOT_LEADER, REPLACED));
    }

    /// @param notDone a code that tells callers that they may simply ask again
    private static ProblemException givenUp(
            Request request, boolean maybeDone, ProblemCode notDone, String why) {
        return new ProblemException(
                maybeDone && request.changes()
                        ? Problem.of(
                                ProblemCode.UNCERTAIN, "the last leader may have done this; " + why)
                        : Problem.of(notDone, why));
    }

    /// {@return whether the new leader may do it: nothing was done here, or doing it twice does no
    /// harm}
    private static boolean mayAskAgain(ProblemException lost, Request request, Route route) {
        return switch (lost.problem().code()) {
            case NOT_LEADER -> true;
            case UNCERTAIN -> safeWithKey(route) && request.header(KEY).isPresent();
            default -> false;
        };
    }

    private static boolean safeWithKey(Route route) {
        return route.idempotency() == Route.Idempotency.BY_HANDLER;
    }

    /// A submission that is repeated must stay one job, whether its caller thought of that or not.
    /// The request's id would not do: callers may give one to many requests.
    private Request keyed(Request request) {
        return request.header(KEY).isPresent()
                ? request
                : request.withHeader(KEY, keyPrefix + keysMade.incrementAndGet());
    }

    private boolean upToDate(long mostMillis) {
        try {
            controller.upToDate().get(Math.max(1, mostMillis), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException replaced) {
            return false;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// @throws ProblemException when it may have been done, and must not be asked for again
    private Passed passOn(Request request, JournalMember leader, boolean repeatable, long until) {
        HttpRequest out = outgoing(request, leader);
        if (!OtherControllers.mayCall(out.uri())) {
            lookout.unreachable(leader);
            return new Passed.NotDone();
        }
        CompletableFuture<Reply> answer =
                request.header("upgrade").filter(Frames.PROTOCOL::equals).isPresent()
                                && !request.changes()
                        ? tunnels.passOnAsync(out)
                        : client.sendAsync(out, Relay::body).thenApply(one -> reply(one, leader));
        long patience = now() + ANSWER_MILLIS;
        long lookMillis =
                request.header(WaitHeaders.MILLIS).isPresent() ? STREAM_LOOK_MILLIS : LOOK_MILLIS;
        while (true) {
            try {
                Reply reply = answer.get(lookMillis, TimeUnit.MILLISECONDS);
                if (!saysNotLeader(reply)) {
                    return new Passed.Answered(reply);
                }
                return request.changes() ? new Passed.NotDone() : new Passed.Unanswered();
            } catch (TimeoutException silent) {
                boolean replaced = !lookout.now().equals(new LeaderLookout.There(leader));
                if (replaced && repeatable) {
                    answer.cancel(true);
                    return new Passed.Unanswered();
                }
                if (now() > (replaced ? until : patience)) {
                    answer.cancel(true);
                    throw uncertain(leader);
                }
            } catch (ExecutionException broken) {
                lookout.unreachable(leader);
                Throwable why = broken.getCause() == null ? broken : broken.getCause();
                if (why instanceof ConnectException || why instanceof HttpConnectTimeoutException) {
                    return new Passed.NotDone();
                }
                if (repeatable) {
                    return new Passed.Unanswered();
                }
                throw uncertain(leader);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                throw new ProblemException(
                        Problem.of(ProblemCode.NOT_READY, "the server is shutting down"));
            }
        }
    }

    /// An answer counts as given when it is whole, so one that stops half way is silence like any
    /// other. Only a stream of events has no end to wait for.
    private static HttpResponse.BodySubscriber<InputStream> body(HttpResponse.ResponseInfo head) {
        return isStreamed(head.headers())
                ? HttpResponse.BodySubscribers.ofInputStream()
                : HttpResponse.BodySubscribers.mapping(
                        HttpResponse.BodySubscribers.ofByteArray(), ByteArrayInputStream::new);
    }

    /// A backup may be larger than the heap.
    private static boolean isStreamed(HttpHeaders headers) {
        String type = headers.firstValue("content-type").orElse("");
        return type.startsWith(EVENTS)
                || type.equals("application/octet-stream")
                        && headers.firstValue("content-length").isEmpty();
    }

    private static ProblemException uncertain(JournalMember leader) {
        return new ProblemException(
                Problem.of(
                        ProblemCode.UNCERTAIN,
                        "controller %s stopped responding before it confirmed the request"
                                .formatted(leader.name())));
    }

    private HttpRequest outgoing(Request request, JournalMember leader) {
        return outgoing(scheme, request, leader);
    }

    static HttpRequest outgoing(String scheme, Request request, JournalMember leader) {
        HttpRequest.Builder out =
                HttpRequest.newBuilder(URI.create(scheme + leader.http() + request.pathAndQuery()))
                        .method(
                                request.method(),
                                request.body().length == 0
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofByteArray(request.body()));
        for (String name : PASSED_ON) {
            request.header(name).ifPresent(value -> out.setHeader(name, value));
        }
        // The leader knows the session's cookie by another name.
        Gate.session(request).ifPresent(token -> out.setHeader("authorization", "Bearer " + token));
        out.setHeader(Gate.CALLED_PORT, Gate.port(request));
        out.setHeader("x-request-id", request.id());
        out.setHeader(RELAYED, "true");
        return out.build();
    }

    private Reply reply(HttpResponse<InputStream> answer, JournalMember leader) {
        Map<String, String> headers = new LinkedHashMap<>();
        answer.headers()
                .map()
                .forEach((name, values) -> {
                    if (!OF_THE_CONNECTION.contains(name) && !name.equals("content-type")) {
                        headers.put(name, values.getFirst());
                    }
                });
        String type = answer.headers().firstValue("content-type").orElse("");
        if (isStreamed(answer.headers())) {
            return new Reply.Live(
                    answer.statusCode(),
                    type,
                    headers,
                    out -> passOnStream(answer.body(), out, leader));
        }
        try (InputStream in = answer.body()) {
            return new Reply.Full(answer.statusCode(), type, in.readAllBytes(), headers);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static boolean saysNotLeader(Reply reply) {
        return reply instanceof Reply.Full full
                && full.status() == 503
                && new String(full.body(), StandardCharsets.UTF_8)
                        .contains("\"" + ProblemCode.NOT_LEADER.code() + "\"");
    }

    private void passOnStream(InputStream in, OutputStream out, JournalMember leader)
            throws IOException {
        Thread watch = Thread.ofVirtual().start(() -> closeWhenReplaced(in, leader));
        try (in) {
            byte[] piece = new byte[16 << 10];
            for (int n = in.read(piece); n >= 0; n = in.read(piece)) {
                out.write(piece, 0, n);
                out.flush();
            }
        } finally {
            watch.interrupt();
        }
    }

    /// A leader that is frozen or cut off ends no stream, whose reader would never come again.
    private void closeWhenReplaced(InputStream in, JournalMember leader) {
        try (in) {
            do {
                Thread.sleep(STREAM_LOOK_MILLIS);
            } while (controller
                    .members()
                    .leader()
                    .filter(one -> one.name().equals(leader.name()))
                    .isPresent());
        } catch (IOException | InterruptedException ended) {
            // The stream is over either way.
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
