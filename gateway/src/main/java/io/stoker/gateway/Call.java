package io.stoker.gateway;

import io.netty.channel.socket.DuplexChannel;
import io.stoker.control.route.Demand;
import io.stoker.control.route.Result;
import io.stoker.control.route.Ticket;
import io.stoker.gateway.MemoryBudget.Payer;
import io.stoker.gateway.http.Cors;
import io.stoker.gateway.http.Headers;
import io.stoker.gateway.http.Locations;
import io.stoker.gateway.http.TrustedProxies;
import io.stoker.gateway.openai.IdRewriter;
import io.stoker.model.route.RouteRules;
import io.stoker.server.access.Identity;
import io.stoker.server.listener.Connection;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The caller's side of one request: reads its body, writes its answer, and frees what it holds
/// however it ends. Belongs to the event loop.
///
/// A call reads its body, waits for a replica with a [Ticket], and is tried by one [Forward] at a
/// time. It keeps the body for another try until [#begin]; after that it streams the answer, or
/// holds a [Tunnel] for a WebSocket. The body and a fixed overhead count against the
/// [MemoryBudget], and a request that does not fit gets 503. [OpenCalls] checks the timeouts of all
/// calls.
///
/// Every end goes through `close`: an answer, an error, a timeout, or a caller that leaves. It
/// frees the memory, counts the usage, cancels the try and returns the ticket. Callbacks can still
/// arrive after that, so they run in [#guarded], which skips them. An exception that is no
/// [GatewayError] is a bug: it is logged, and ends only this call.
final class Call {
    private static final Logger LOG = LoggerFactory.getLogger(Call.class);

    /// What an open request counts beside its body.
    private static final int OVERHEAD_BYTES = 16 << 10;

    /// Closing while the caller still sends would reset the connection before it reads the error.
    private static final long DISCARD_MILLIS = 5_000;

    private static final int CALLER_LEFT = 499;
    private static final long[] NO_BLOCKS = {};

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Connection connection;
    private final OpenCalls calls;
    private final TrustedProxies proxies;
    private final long startNanos = System.nanoTime();
    private Buffer body = Buffer.buffer(0);
    private Payer payer = new Payer("", "", "");
    private long heldBytes;
    private String service = "";
    private String token = "";
    private String prefix = "";
    private @Nullable Upstream upstream;
    private @Nullable Ticket<Call> ticket;
    private @Nullable Forward forward;
    private @Nullable Destination destination;
    private @Nullable IdRewriter rewriter;
    private @Nullable Tunnel tunnel;
    private @Nullable CallUsage usage;
    private String origin = "";
    private Result result = Result.NEUTRAL;

    /// The status that an error within the answer stands for; 0 for none.
    private int failureStatus;

    private boolean background;
    private boolean over;

    Call(HttpServerRequest request, OpenCalls calls, TrustedProxies proxies) {
        this.proxies = proxies;
        this.request = request;
        this.response = request.response();
        this.connection = Connection.of(request);
        this.calls = calls;
        connection.requestStarted();
        response.closeHandler(_ -> callerLeft());
        calls.add(this);
    }

    HttpServerRequest request() {
        return request;
    }

    HttpServerResponse response() {
        return response;
    }

    Buffer body() {
        return body;
    }

    /// Runs a step unless the call has ended, and answers with the error that it throws.
    void guarded(Runnable step) {
        try {
            if (!over) {
                step.run();
            }
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    void belongsTo(Upstream target) {
        service = target.name();
    }

    /// {@return the allowed origin of another site's page; empty for none}
    String origin() {
        return origin;
    }

    void fromOrigin(String allowed) {
        origin = allowed;
    }

    void routedTo(Destination found) {
        destination = found;
    }

    Destination destination() {
        return Objects.requireNonNull(destination);
    }

    /// Reads the whole body, which retries and routing by prompt need.
    void read(Identity who, long maxBytes, Consumer<byte[]> then) {
        String length = request.getHeader("Content-Length");
        requireSize(length == null ? 0 : Long.parseLong(length), maxBytes);
        background = asksForBackground();
        payer = payer("", who);
        hold(OVERHEAD_BYTES);
        request.handler(chunk ->
                guarded(() -> {
                    requireSize((long) body.length() + chunk.length(), maxBytes);
                    hold(chunk.length());
                    body =
                            body.length() == 0
                                    ? Buffer.buffer(chunk.getBytes())
                                    : body.appendBuffer(chunk);
                }));
        request.exceptionHandler(
                _ -> fail(new GatewayError(400, "bad_request", "the body is not valid HTTP")));
        request.endHandler(_ -> guarded(() -> then.accept(body.getBytes())));
        request.resume();
    }

    private boolean asksForBackground() {
        String priority = request.getHeader("X-Stoker-Priority");
        if (priority != null && !priority.equalsIgnoreCase("background")) {
            throw new GatewayError(
                    400,
                    "bad_request",
                    "X-Stoker-Priority: expected background, found %s; a live request has no such header"
                            .formatted(GatewayError.quoted(priority)));
        }
        return priority != null;
    }

    /// All background requests count as one user, and use no share of a live caller or a service.
    private Payer payer(String serviceName, Identity who) {
        return background
                ? new Payer("", " background", who.user())
                : new Payer(serviceName, who.user(), who.tokenId());
    }

    private void requireSize(long bytes, long maxBytes) {
        if (bytes > maxBytes) {
            throw new GatewayError(
                    413,
                    "body_too_large",
                    "the body is over %d bytes (route.maxBody)".formatted(maxBytes));
        }
        long room = calls.memory.maxShareBytes() - OVERHEAD_BYTES;
        if (bytes > room) {
            throw new GatewayError(
                    413,
                    "body_too_large",
                    "the body is over %d bytes, which this gateway can hold; raise its STOKER_HEAP"
                            .formatted(room));
        }
    }

    private void hold(long bytes) {
        if (!calls.memory.take(payer, bytes)) {
            throw new GatewayError(
                    503,
                    "overloaded",
                    "the open requests of this service or token have used up their share of the gateway's memory",
                    1_000);
        }
        heldBytes += bytes;
    }

    private void release(long bytes) {
        calls.memory.release(payer, bytes);
        heldBytes -= bytes;
    }

    /// Hands the request to a service.
    ///
    /// @param pathPrefix the part of the path that the replica does not get
    void submit(Upstream target, Identity who, String callerToken, String pathPrefix) {
        belongsTo(target);
        requireSize(body.length(), target.rules().maxBodyBytes());
        release(heldBytes);
        payer = payer(target.name(), who);
        hold(OVERHEAD_BYTES + body.length());
        token = callerToken;
        prefix = pathPrefix;
        usage = CallUsage.admit(this, calls, who, target);
        upstream = target;
        long[] blocks =
                target.rules().balance() == RouteRules.Balance.PREFIX
                        ? Prompts.blocks(body.getBytes(), destination().json())
                        : NO_BLOCKS;
        // Tokens of jobs and issuers come and go, so they count by their user. So do keys under a
        // rate limit, because a user can make any number.
        ticket =
                target.arrive(
                        this,
                        new Demand(
                                who.user(),
                                who.tokenId().isEmpty()
                                                || who.scope().isKey()
                                                        && target.rules().tokenRateLimit() > 0
                                        ? "user " + who.user()
                                        : who.tokenId(),
                                blocks,
                                session(target, who),
                                destination().only(),
                                background));
    }

    private long session(Upstream target, Identity who) {
        String header = target.rules().options().sessionHeader();
        String value = header.isEmpty() ? null : request.getHeader(header);
        return value == null || value.isEmpty() ? 0 : 2L * Objects.hash(who.user(), value) + 1;
    }

    /// {@return path and query for the replica}
    String replicaUri() {
        String rest = request.uri().substring(prefix.length());
        return rest.startsWith("/") ? rest : "/" + rest;
    }

    void copyHeaders(long epoch, MultiMap out) {
        Headers.toReplica(request, token, prefix, proxies.sent(request), out);
        rewriter = destination().rewriter(epoch);
        if (rewriter != null) {
            out.set("Accept-Encoding", "identity");
        }
        if (usage != null) {
            usage.sending(out);
        }
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged body is the same buffer.
    Buffer replicaBody(long epoch) {
        Buffer routed = destination().body(epoch, body);
        return usage == null ? routed : usage.request(routed, routed != body);
    }

    /// @param lengthBytes of the replica's answer; negative if unknown
    void answerHeaders(MultiMap in, SocketAddress replica, long lengthBytes) {
        Headers.toCaller(in, new Locations(replica, prefix), response.headers());
        allowOrigin();
        if (lengthBytes >= 0 && rewriter == null) {
            response.putHeader("Content-Length", Long.toString(lengthBytes));
        }
    }

    private void allowOrigin() {
        if (!origin.isEmpty()) {
            Cors.allow(request, origin);
        }
    }

    /// Answers 101, and stays open for as long as the WebSocket does.
    void upgrade(NetSocket replica, DuplexChannel replicaChannel) {
        Headers.upgrade(response.headers());
        replica.pause();
        request.toNetSocket()
                .onComplete(
                        caller -> {
                            tunnel = new Tunnel(connection, caller, replica, replicaChannel);
                            tunnel.start(
                                    usage == null ? _ -> {} : usage.upgraded()::pass,
                                    this::callerLeft);
                        },
                        _ -> connection.abort());
    }

    @Nullable CallUsage usage() {
        return usage;
    }

    /// Sets how the last try ended. The router hears of it after the tokens are counted, so that
    /// the next request sees them.
    void judged(Result last, int status) {
        result = last;
        failureStatus = status;
    }

    void forwardedBy(Forward next) {
        forward = next;
    }

    /// The answer begins, so there is no further try.
    void begin(int status) {
        response.setStatusCode(status);
        if (usage != null) {
            usage.begin(response.headers());
        }
        release(body.length());
        body = Buffer.buffer(0);
        if (status < 400 && failureStatus == 0 && !background) {
            calls.metrics.firstToken(service, System.nanoTime() - startNanos);
        }
    }

    private Buffer shown(Buffer chunk, boolean last) {
        return rewriter == null ? chunk : rewriter.next(chunk, last);
    }

    void write(Buffer chunk) {
        Buffer out = shown(chunk, false);
        connection.writeStarted(false);
        response.write(out).onComplete(_ -> connection.writeEnded());
    }

    /// Ends a replica's answer.
    void complete(Buffer last) {
        if (response.getStatusCode() < 400 && failureStatus == 0 && !background) {
            calls.metrics.completed(service, System.nanoTime() - startNanos);
        }
        end(shown(last, true));
    }

    void reply(int status, String contentType, byte[] bytes) {
        if (!over) {
            response.setStatusCode(status)
                    .putHeader("Content-Type", contentType)
                    .putHeader("X-Content-Type-Options", "nosniff");
            allowOrigin();
            end(Buffer.buffer(bytes));
        }
    }

    private void end(Buffer last) {
        close(response.getStatusCode());
        connection.writeStarted(true);
        Future<Void> written = response.end(last);
        written.onComplete(_ -> connection.writeEnded());
        if (request.decoderResult().isFailure() || request.version() == null) {
            written.onComplete(_ -> connection.abort());
        } else if (!request.isEnded()) {
            long timer = calls.loop.after(DISCARD_MILLIS, connection::abort);
            request.handler(null).endHandler(_ -> calls.loop.cancel(timer)).resume();
        }
    }

    /// Answers with an error, or breaks the connection if the answer has begun: a cut answer must
    /// never end like a whole one.
    void fail(Throwable failure) {
        if (!(failure instanceof GatewayError)) {
            LOG.error("a request failed in the gateway", failure);
        }
        if (over) {
            return;
        }
        if (tunnel != null) {
            callerLeft();
            return;
        }
        if (response.headWritten()) {
            calls.metrics.cut(service);
            close(response.getStatusCode());
            // What the replica did send still reaches the caller.
            connection.writeStarted(true);
            request.connection().close();
            return;
        }
        GatewayError error =
                failure instanceof GatewayError known
                        ? known
                        : new GatewayError(
                                500, "internal_error", "a bug in the gateway; see its log");
        response.headers().clear();
        if (error.retryAfterSeconds() > 0) {
            response.putHeader("Retry-After", Long.toString(error.retryAfterSeconds()));
        }
        if (error.discouragesRetry()) {
            response.putHeader("x-should-retry", "false");
        }
        if (error.status() == 401) {
            response.putHeader("WWW-Authenticate", "Bearer");
        }
        boolean openAi = request.uri().contains("/v1/");
        reply(
                error.status(),
                openAi ? "application/json" : "application/problem+json",
                openAi ? error.openAi(request.uri().contains("/v1/messages")) : error.problem());
    }

    private void callerLeft() {
        if (!over) {
            close(response.headWritten() ? response.getStatusCode() : CALLER_LEFT);
        }
    }

    private void close(int status) {
        over = true;
        if (usage != null && forward != null && usage.webSocketFailed()) {
            forward.failedWith(500);
        }
        calls.remove(this);
        release(heldBytes);
        calls.metrics.answered(service, failureStatus > 0 ? failureStatus : status);
        if (usage != null) {
            usage.close(
                    status == CALLER_LEFT, result != Result.NEUTRAL && result != Result.SUCCESS);
        }
        if (forward != null) {
            forward.cancel();
        }
        if (tunnel != null) {
            tunnel.close();
        }
        if (upstream != null && ticket != null) {
            upstream.finish(ticket, result);
        }
    }

    void checkTimeout(long now) {
        if (tunnel != null && upstream != null) {
            if (now - tunnel.activeAt() > upstream.rules().idleTimeoutMillis()
                    || forward != null && forward.isGone(now - tunnel.activeAt())) {
                callerLeft();
            }
        } else if (forward != null) {
            forward.checkTimeout(now);
        } else if (upstream == null && now - startNanos / 1_000_000 > calls.bodyTimeoutMillis) {
            throw new GatewayError(
                    408,
                    "request_timeout",
                    "the body did not arrive within %d ms".formatted(calls.bodyTimeoutMillis));
        }
    }
}
