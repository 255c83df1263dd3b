package io.stoker.server.listener;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An open HTTP port. One event loop moves the bytes; each request gets a virtual thread.
public final class HttpListener implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

    private static final Duration SHUTDOWN_GRACE = Duration.ofMillis(500);
    private static final long TIMEOUT_CHECK_MILLIS = 500;
    private static final int BACKLOG = 1_024;

    private final Vertx vertx;
    private final HttpServer server;
    private final AtomicBoolean closed = new AtomicBoolean();

    /// Answers requests. If it returns or throws without having ended the response, the connection
    /// is closed.
    @FunctionalInterface
    public interface Handler {
        void handle(Exchange exchange) throws IOException;
    }

    private HttpListener(Vertx vertx, HttpServer server) {
        this.vertx = vertx;
        this.server = server;
    }

    /// {@return the listener, once its port is bound}
    ///
    /// @throws IOException with the system's reason when the port cannot be bound
    public static HttpListener open(
            InetSocketAddress address, Optional<SSLContext> tls, HttpLimits limits, Handler handler)
            throws IOException {
        return open(address, tls, false, limits, handler);
    }

    /// @param asksForCertificates whether TLS clients may present a certificate
    public static HttpListener open(
            InetSocketAddress address,
            Optional<SSLContext> tls,
            boolean asksForCertificates,
            HttpLimits limits,
            Handler handler)
            throws IOException {
        return open(
                address,
                options(tls, asksForCertificates),
                new Acceptor(limits, true),
                vertx -> {
                    Context eventLoop = vertx.getOrCreateContext();
                    var threads =
                            new RequestThreads(task -> eventLoop.runOnContext(_ -> task.run()));
                    return request -> {
                        Exchange exchange =
                                new Exchange(request, vertx.getOrCreateContext(), limits);
                        threads.start(() -> exchange.run(handler));
                    };
                });
    }

    /// {@return a listener whose handler runs on the event loop} The handler must not block, checks
    /// for [Violations] itself and tells each [Connection] what it does. A client that closes its
    /// sending side counts as gone.
    public static HttpListener openOnEventLoop(
            InetSocketAddress address,
            Optional<SSLContext> tls,
            HttpLimits limits,
            Function<Vertx, io.vertx.core.Handler<HttpServerRequest>> handler)
            throws IOException {
        return open(address, options(tls, false), new Acceptor(limits, false), handler);
    }

    private static HttpListener open(
            InetSocketAddress address,
            HttpServerOptions options,
            Acceptor acceptor,
            Function<Vertx, io.vertx.core.Handler<HttpServerRequest>> handler)
            throws IOException {
        Vertx vertx = vertx(acceptor);
        io.vertx.core.Handler<HttpServerRequest> dispatch = handler.apply(vertx);
        HttpServer server =
                vertx.createHttpServer(options)
                        .requestHandler(dispatch)
                        .invalidRequestHandler(dispatch)
                        // Only the class: the message may quote a token.
                        .exceptionHandler(failure -> LOG.debug("closed: {}", failure.getClass()));
        try {
            await(server.listen(SocketAddress.inetSocketAddress(address)));
        } catch (CompletionException failed) {
            await(vertx.close());
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new IOException(cause.getMessage(), cause);
        }
        vertx.setPeriodic(TIMEOUT_CHECK_MILLIS, _ -> acceptor.closeExpired());
        return new HttpListener(vertx, server);
    }

    private static Vertx vertx(Acceptor acceptor) {
        // A server resolves no names and has no WebSockets. Vert.x has only properties for these.
        System.setProperty("vertx.disableDnsResolver", "true");
        System.setProperty("vertx.disableWebsockets", "true");
        VertxOptions options =
                new VertxOptions()
                        // Acceptor.closeExpired relies on timers and connections sharing a thread.
                        .setEventLoopPoolSize(1)
                        // With the default of 2 s, a busy machine fills the log with stack traces.
                        .setMaxEventLoopExecuteTime(TimeUnit.MINUTES.toNanos(1))
                        .setWarningExceptionTime(TimeUnit.MINUTES.toNanos(1))
                        .setFileSystemOptions(
                                new FileSystemOptions()
                                        .setClassPathResolvingEnabled(false)
                                        .setFileCachingEnabled(false));
        return Vertx.builder().with(options).withTransport(acceptor).build();
    }

    private static HttpServerOptions options(
            Optional<SSLContext> tls, boolean asksForCertificates) {
        HttpServerOptions options =
                new HttpServerOptions()
                        // No HTTP/2: the limits count on one request at a time on a connection.
                        .setHttp2ClearTextEnabled(false)
                        .setUseAlpn(false)
                        .setHandle100ContinueAutomatically(true)
                        .setMaxInitialLineLength(HttpLimits.MAX_REQUEST_LINE_BYTES)
                        .setMaxHeaderSize(HttpLimits.MAX_HEADER_BYTES)
                        .setAcceptBacklog(BACKLOG)
                        .setTcpKeepAlive(true)
                        .setTcpNoDelay(true);
        tls.ifPresent(context -> TlsEngine.enable(options, context, asksForCertificates));
        return options;
    }

    private static void await(Future<?> future) {
        future.toCompletionStage().toCompletableFuture().join();
    }

    /// {@return the port that is bound}
    public int port() {
        return server.actualPort();
    }

    /// Stops accepting, gives running requests half a second, and closes every connection.
    @Override
    public void close() {
        close(SHUTDOWN_GRACE);
    }

    /// The same with another time for running requests.
    public void close(Duration grace) {
        if (closed.compareAndSet(false, true)) {
            await(server.shutdown(grace));
            await(vertx.close());
        }
    }
}
