package io.stoker.gateway;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.socket.DuplexChannel;
import io.stoker.control.route.Result;
import io.stoker.control.route.Ticket;
import io.stoker.gateway.engine.EngineClient;
import io.stoker.gateway.http.Headers;
import io.stoker.gateway.usage.AnswerMeter;
import io.stoker.gateway.usage.InferencePath;
import io.stoker.model.route.RouteRules;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One try of a call at one replica. The answer's headers are held until its body begins, and a
/// stream until its first event is whole, so that a replica which fails before its first token
/// costs the caller nothing. Belongs to the event loop.
final class Forward {
    /// A stream that flowed this recently when its caller left counts as a success.
    private static final long FLOWING_MILLIS = 1_000;

    /// A stream that never ends an event passes after this time.
    private static final long FIRST_EVENT_MILLIS = 1_000;

    /// Time for the last bytes of a replica that has ended.
    private static final long LAST_BYTES_MILLIS = 500;

    /// RFC 9110, section 9.2.2.
    private static final Set<String> IDEMPOTENT =
            Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");

    private final Upstream service;
    private final Ticket<Call> ticket;
    private final Call call;
    private final long epoch;
    private final EngineClient engine;
    private @Nullable HttpClientRequest request;

    /// The only chunk of an answer, kept for one write together with the headers and the end.
    private Buffer whole = Buffer.buffer(0);

    /// What the caller gets first, while another try is still possible.
    private @Nullable Buffer held;

    private long heldAt;
    private @Nullable HttpClientResponse answer;
    private @Nullable AnswerMeter meter;
    private boolean hasOutput;
    private Result verdict = Result.NEUTRAL;
    private int failureStatus;
    private long lengthBytes = -1;
    private long receivedBytes;
    private long heardAt = EventLoop.now();
    private boolean begun;
    private boolean sent;
    private boolean paused;
    private boolean over;

    Forward(Upstream service, Ticket<Call> ticket, long epoch, EngineClient engine) {
        this.epoch = epoch;
        this.engine = engine;
        this.service = service;
        this.ticket = ticket;
        this.call = ticket.request();
    }

    void start() {
        if (call.usage() instanceof CallUsage usage) {
            usage.requireBudget();
        }
        SocketAddress address = engine.address();
        RequestOptions options =
                new RequestOptions()
                        .setServer(address)
                        .setHost(address.host())
                        .setPort(address.port())
                        .setMethod(call.request().method())
                        .setURI(call.destination().uri(epoch, call.replicaUri()));
        engine.client()
                .request(options)
                .onComplete(
                        this::connected,
                        cause ->
                                failed(
                                        cause instanceof ConnectTimeoutException
                                                ? Result.CONNECT_TIMEOUT
                                                : Result.UNREACHABLE,
                                        502,
                                        "replica_unreachable",
                                        "cannot be reached"));
    }

    private void connected(HttpClientRequest connected) {
        request = connected;
        // Without a handler, Vert.x logs each failure that the response reports too.
        connected.exceptionHandler(_ -> {});
        connected.connection().exceptionHandler(_ -> {});
        if (over) {
            connected.reset();
            return;
        }
        call.guarded(() -> {
            call.destination().requireModel(epoch, Objects.requireNonNull(call.request().path()));
            call.copyHeaders(epoch, connected.headers());
            if (engine.key() != null) {
                connected.putHeader("Authorization", "Bearer " + engine.key());
            }
            connected
                    .response()
                    .onComplete(response -> call.guarded(() -> answered(response)), this::broken);
            if (Headers.opensWebSocket(call.request())) {
                connected.connect();
                return;
            }
            boolean bodiless =
                    call.body().length() == 0
                            && !call.request().headers().contains("Content-Length");
            (bodiless ? connected.end() : connected.end(call.replicaBody(epoch)))
                    .onComplete(_ -> sent = true);
        });
    }

    private void answered(HttpClientResponse response) {
        response.exceptionHandler(this::broken);
        EventLoop.limitKeepAlive(response.headers());
        int status = response.statusCode();
        if (over) {
            return;
        }
        if (status == 101 && Headers.opensWebSocket(call.request())) {
            verdict = Result.SUCCESS;
            begin(response);
            service.begun(ticket);
            call.upgrade(
                    response.netSocket(),
                    (DuplexChannel) ((ConnectionBase) response.request().connection()).channel());
            return;
        }
        if (status == 404 && service.isReady(epoch) && call.destination().renamed(epoch)) {
            disconnect();
            service.send(ticket, epoch);
            return;
        }
        if (status < 200 || status > 599) {
            failed(Result.FAILURE, 502, "replica_failed", "answered with the status " + status);
            return;
        }
        verdict = verdict(status);
        if (retriedForVerdict()) {
            return;
        }
        answer = response;
        meter =
                call.usage() instanceof CallUsage usage
                        ? usage.answering(status, response.headers())
                        : null;
        lengthBytes = announcedLength(response);
        response.handler(chunk -> call.guarded(() -> received(response, chunk)));
        response.endHandler(_ -> call.guarded(() -> ended(response)));
    }

    /// {@return -1 for a body of unknown length}
    private static long announcedLength(HttpClientResponse response) {
        String length = response.getHeader("Content-Length");
        return length == null || response.headers().contains("Transfer-Encoding")
                ? -1
                : Long.parseLong(length);
    }

    private Result verdict(int status) {
        return switch (status) {
            case 429, 503 -> Result.BUSY;
            // The caller chose a method that the replica does not have.
            case 501 -> Result.REJECTED;
            // TGI's status for a failed generation.
            case 424 -> call.usage() == null ? Result.REJECTED : Result.ERROR;
            case 504 -> Result.TIMEOUT;
            default ->
                    status < 400 ? Result.SUCCESS : status < 500 ? Result.REJECTED : Result.ERROR;
        };
    }

    private void received(HttpClientResponse response, Buffer chunk) {
        if (over || chunk.length() == 0) {
            return;
        }
        heardAt = EventLoop.now();
        receivedBytes += chunk.length();
        if (!begun && receivedBytes == lengthBytes) {
            whole = chunk;
            return;
        }
        Buffer next = metered(chunk, false);
        if (retriedForContent(false)) {
            return;
        }
        if (!begun && meter != null && meter.inFirstEvent()) {
            heldAt = receivedBytes == chunk.length() ? heardAt : heldAt;
            held = next;
        } else {
            pass(response, next);
        }
    }

    private Buffer metered(Buffer chunk, boolean last) {
        Buffer next = call.usage() instanceof CallUsage usage ? usage.answer(chunk, last) : chunk;
        Buffer before = held;
        held = null;
        return before == null ? next : Buffer.buffer().appendBuffer(before).appendBuffer(next);
    }

    /// An error within an answer counts like its status, and a stream that ends after its opening
    /// like 502.
    private boolean retriedForContent(boolean last) {
        if (meter == null || verdict != Result.SUCCESS) {
            return false;
        }
        int status = meter.failure() == 0 && last && meter.onlyOpened() ? 502 : meter.failure();
        if (status == 0) {
            return false;
        }
        verdict = verdict(status);
        if (!begun && !meter.hasOutput() && retriedForVerdict()) {
            return true;
        }
        failedWith(status);
        return false;
    }

    /// The answer that the caller gets has an error, which counts like this status.
    void failedWith(int status) {
        verdict = verdict(status);
        failureStatus = status;
        call.judged(verdict, status);
    }

    private boolean retriedForVerdict() {
        return verdict != Result.SUCCESS && verdict != Result.REJECTED && retried(verdict);
    }

    private void pass(HttpClientResponse response, Buffer chunk) {
        HttpServerResponse out = call.response();
        if (!begun) {
            begin(response);
            out.setChunked(!out.headers().contains("Content-Length"));
        }
        if (!hasOutput && (meter == null || !meter.onlyOpened())) {
            hasOutput = true;
            if (verdict == Result.SUCCESS) {
                service.begun(ticket);
            }
        }
        call.write(chunk);
        if (out.writeQueueFull()) {
            paused = true;
            response.pause();
            out.drainHandler(_ -> {
                paused = false;
                heardAt = EventLoop.now();
                response.resume();
            });
        }
    }

    private void begin(HttpClientResponse response) {
        begun = true;
        call.answerHeaders(response.headers(), engine.address(), lengthBytes);
        call.begin(response.statusCode());
    }

    private void ended(HttpClientResponse response) {
        if (over) {
            return;
        }
        Buffer last = metered(whole, true);
        if (retriedForContent(true)) {
            return;
        }
        over = true;
        if (!begun) {
            begin(response);
        }
        if (!sent) {
            disconnect();
        }
        call.judged(verdict, failureStatus);
        call.complete(last);
    }

    private void broken(Throwable cause) {
        failed(
                Result.FAILURE,
                502,
                "replica_failed",
                "closed the connection, or did not answer in HTTP");
    }

    /// {@return whether the replica has ended} A lost machine closes no connection.
    boolean isGone(long silentMillis) {
        return silentMillis > LAST_BYTES_MILLIS && service.isGone(epoch);
    }

    void checkTimeout(long now) {
        if (over || paused) {
            return;
        }
        if (isGone(now - heardAt)) {
            failed(Result.UNREACHABLE, 502, "replica_failed", "has ended, or its node is lost");
            return;
        }
        if (held != null && answer != null && now - heldAt > FIRST_EVENT_MILLIS) {
            pass(answer, metered(Buffer.buffer(0), false));
        }
        RouteRules rules = service.rules();
        long limitMillis = hasOutput ? rules.idleTimeoutMillis() : rules.firstByteTimeoutMillis();
        if (now - heardAt > limitMillis) {
            failed(
                    // Without a connection, no engine has begun the work.
                    request == null ? Result.CONNECT_TIMEOUT : Result.TIMEOUT,
                    504,
                    "replica_timeout",
                    "did not answer within %d ms (route.firstByteTimeout)".formatted(limitMillis));
        }
    }

    private void failed(Result result, int status, String code, String what) {
        if (over || !begun && retried(result)) {
            return;
        }
        disconnect();
        call.judged(result, failureStatus);
        if (!begun) {
            service.finish(ticket, result);
        }
        call.fail(
                new GatewayError(
                        status,
                        code,
                        "a replica of %s %s; tries: %d"
                                .formatted(service.name(), what, ticket.tries())));
    }

    /// {@return whether no replica has read the request, or running it twice does no harm}
    private boolean mayRepeat() {
        String method = call.request().method().name();
        return request == null
                || IDEMPOTENT.contains(method)
                || service.rules().repeatsAll()
                || InferencePath.of(method, call.replicaUri()) != InferencePath.NONE;
    }

    private boolean retried(Result result) {
        if (!mayRepeat()) {
            return false;
        }
        // Set first: the next try may start, and end the call, from within `retry`.
        over = true;
        over = service.retry(ticket, result);
        if (over) {
            disconnect();
            if (call.usage() instanceof CallUsage usage) {
                usage.discard();
            }
        }
        return over;
    }

    /// The call has ended. Closing the connection tells the replica to stop its work.
    void cancel() {
        if (!over) {
            disconnect();
            boolean flowing =
                    call.response().getStatusCode() == 101
                            || hasOutput
                                    && verdict == Result.SUCCESS
                                    && EventLoop.now() - heardAt < FLOWING_MILLIS;
            // Clients leave as soon as they read an error.
            service.finish(ticket, flowing || failureStatus > 0 ? verdict : Result.NEUTRAL);
        }
    }

    private void disconnect() {
        over = true;
        if (request == null) {
            return;
        }
        if (sent) {
            // Leaves a connection alone that is back in the pool while a slow caller still reads.
            request.reset();
        } else if (((ConnectionBase) request.connection()).channel().pipeline().firstContext()
                instanceof ChannelHandlerContext open) {
            // The socket itself: Vert.x would first wait for the replica to read the whole body.
            open.close();
        }
    }
}
