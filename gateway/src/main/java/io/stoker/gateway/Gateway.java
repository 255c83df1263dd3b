package io.stoker.gateway;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stoker.server.http.pipeline.HttpConfig;
import io.stoker.server.listener.HttpListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A running gateway.
public final class Gateway implements AutoCloseable {
    /// A controller that stops should not wait for streams; a gateway of its own does.
    private static final Duration BUILT_IN_GRACE = Duration.ofMillis(500);

    private static final Duration SEPARATE_GRACE = Duration.ofSeconds(60);

    private final HttpListener listener;
    private final Sync sync;
    private final String url;
    private final boolean builtIn;

    private Gateway(HttpListener listener, Sync sync, String url, boolean builtIn) {
        this.listener = listener;
        this.sync = sync;
        this.url = url;
        this.builtIn = builtIn;
    }

    /// Opens the port. Requests get 503 until a controller has answered.
    ///
    /// @throws IOException with the system's reason when the port cannot be bound
    public static Gateway start(
            GatewayConfig config, ControlPlane controllers, PrometheusRegistry registry)
            throws IOException {
        HttpConfig http = config.http();
        GatewayMetrics metrics = new GatewayMetrics(registry);
        CompletableFuture<Dispatcher> made = new CompletableFuture<>();
        HttpListener listener =
                HttpListener.openOnEventLoop(
                        new InetSocketAddress(http.host(), http.port()),
                        http.tls(),
                        config.limits(),
                        vertx -> {
                            made.complete(
                                    new Dispatcher(
                                            config, new EventLoop(vertx), controllers, metrics));
                            return made.join()::handle;
                        });
        String host = config.advertisedHost();
        String url =
                "%s://%s:%d"
                        .formatted(
                                http.tls().isPresent() ? "https" : "http",
                                host.contains(":") ? "[" + host + "]" : host,
                                listener.port());
        Sync sync = new Sync(controllers, made.join(), url, config);
        sync.start();
        return new Gateway(listener, sync, url, config.builtIn());
    }

    /// {@return where callers reach it}
    public String url() {
        return url;
    }

    /// Waits until it has a table and the leader knows it, or until the time is over.
    ///
    /// @return why it is not connected; empty if it is
    public Optional<Throwable> awaitConnected(Duration timeout) {
        return sync.awaitConnected(timeout);
    }

    /// Stops accepting, and lets open requests finish. It reports until then, for drains.
    @Override
    public void close() {
        listener.close(builtIn ? BUILT_IN_GRACE : SEPARATE_GRACE);
        sync.close();
    }
}
