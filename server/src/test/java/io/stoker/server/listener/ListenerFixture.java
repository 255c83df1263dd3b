package io.stoker.server.listener;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stoker.model.edge.Duplex;
import io.stoker.protocol.net.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;

/// A listener with a few routes, and the clients that a test opens to it.
final class ListenerFixture implements AutoCloseable {

    /// Far more than the buffers of two sockets hold.
    static final int LARGE_BYTES = 32 << 20;

    private final CompletableFuture<IOException> failure = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Integer> upgradedBytes = new CompletableFuture<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final List<RawClient> clients = new ArrayList<>();
    private final HttpListener listener;

    ListenerFixture(HttpLimits limits, Optional<SSLContext> tls) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        listener = HttpListener.open(address, tls, limits, this::handle);
    }

    ListenerFixture(HttpLimits limits) throws IOException {
        this(limits, Optional.empty());
    }

    private void handle(Exchange exchange) throws IOException {
        requests.incrementAndGet();
        try {
            if (exchange.violation().isPresent()) {
                exchange.send(400, Map.of(), exchange.violation().get().getBytes(UTF_8));
            } else {
                route(exchange);
            }
        } catch (IOException failed) {
            failure.complete(failed);
            throw failed;
        }
    }

    private void route(Exchange exchange) throws IOException {
        switch (exchange.path()) {
            case "/echo" -> {
                InputStream body = exchange.body().orElseGet(InputStream::nullInputStream);
                exchange.send(200, Map.of(), body.readAllBytes());
            }
            case "/zeros" ->
                    exchange.send(200, Map.of(), new byte[Integer.parseInt(exchange.query())]);
            case "/endless" -> {
                OutputStream out = exchange.stream(200, Map.of());
                while (true) {
                    out.write(new byte[4 << 10]);
                }
            }
            case "/paused" -> {
                try (OutputStream out = exchange.stream(200, Map.of())) {
                    out.write("first".getBytes(UTF_8));
                    released.join();
                    out.write("second".getBytes(UTF_8));
                }
            }
            case "/slow-upgrade" -> {
                try (Duplex client = exchange.upgrade(Map.of())) {
                    released.join();
                    upgradedBytes.complete(client.in().readAllBytes().length);
                }
            }
            case "/method" -> exchange.send(200, Map.of(), exchange.method().getBytes(UTF_8));
            case "/bad-header" -> exchange.send(200, Map.of("A", "b\r\nC: d"), new byte[0]);
            default -> exchange.send(200, Map.of(), "hello".getBytes(UTF_8));
        }
    }

    RawClient connect() throws IOException {
        RawClient client = new RawClient(port());
        clients.add(client);
        return client;
    }

    int port() {
        return listener.port();
    }

    /// {@return how many requests have reached the handler}
    int requests() {
        return requests.get();
    }

    /// {@return the first failure that a handler met, once there is one}
    IOException awaitFailure() throws Exception {
        return failure.get();
    }

    /// {@return how many bytes `/slow-upgrade` has read before the end of its input}
    int awaitUpgradedBytes() throws Exception {
        return upgradedBytes.get();
    }

    /// Lets `/paused` and `/slow-upgrade` go on.
    void release() {
        released.complete(null);
    }

    void closeListener() {
        listener.close();
    }

    @Override
    public void close() throws IOException {
        release();
        listener.close();
        for (RawClient client : clients) {
            client.close();
        }
    }
}
