package io.stoker.client.wire;

import io.stoker.model.edge.HttpProxy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Connects to one server for which a proxy is set.
///
/// Many machines have a proxy for the internet, which cannot reach the cluster. So the proxy only
/// gets a head start, and the first connection that is ready is used. Nothing of a request is sent
/// before that.
final class ProxyRoutes {
    private static final long HEAD_START_MILLIS = 250;
    private static final int TUNNEL_MILLIS = 5_000;

    /// What proxies answer that allow `CONNECT` only to port 443, or not at all.
    private static final Set<Integer> NO_TUNNELS = Set.of(403, 405, 501);

    /// Adds TLS, where the server has it.
    interface Handshake {
        Socket over(Socket plain) throws IOException;
    }

    /// A connection to a proxy that takes requests with whole URLs.
    static final class Forwarding extends Socket {
        final String headers;

        Forwarding(String headers) {
            this.headers = headers;
        }
    }

    private final URI server;
    private final HttpProxy proxy;
    private volatile boolean directFirst;
    private volatile boolean noTunnels;
    private volatile boolean forwards;

    ProxyRoutes(URI server, HttpProxy proxy) {
        this.server = server;
        this.proxy = proxy;
    }

    Socket connect(Handshake handshake) throws IOException {
        if (!forwards) {
            try {
                return race(handshake);
            } catch (IOException neither) {
                if (!noTunnels || HttpWire.isSecure(server)) {
                    throw neither;
                }
            }
        }
        forwards = false;
        Socket socket = HttpWire.connected(new Forwarding(authorization()), proxy.address());
        forwards = true;
        return socket;
    }

    private Socket race(Handshake handshake) throws IOException {
        var winner = new CompletableFuture<Socket>();
        var direct = new Attempt(() -> handshake.over(HttpWire.direct(server)), winner);
        var proxied = new Attempt(() -> handshake.over(tunnel()), winner);
        List<Attempt> order = directFirst ? List.of(direct, proxied) : List.of(proxied, direct);
        try {
            order.getFirst().start();
            order.getFirst().ended.await(HEAD_START_MILLIS, TimeUnit.MILLISECONDS);
            if (!winner.isDone()) {
                order.getLast().start();
                CompletableFuture.anyOf(
                                winner, CompletableFuture.allOf(direct.failure, proxied.failure))
                        .get();
            }
        } catch (InterruptedException | ExecutionException stopped) {
            Thread.currentThread().interrupt();
            if (winner.cancel(false)) {
                throw new InterruptedIOException("interrupted");
            }
        }
        if (!winner.isDone()) {
            throw failure(direct.failure.join(), proxied.failure.join());
        }
        directFirst = direct.socket == winner.join();
        return winner.join();
    }

    /// A failure of TLS says more than one to connect, and has its own remedies.
    private IOException failure(Exception direct, Exception proxied) {
        for (Exception one : List.of(direct, proxied)) {
            if (one instanceof SSLException tls) {
                return tls;
            }
        }
        return new IOException(
                "through %s: %s; directly: %s".formatted(proxy, cause(proxied), cause(direct)));
    }

    private static String cause(Exception failure) {
        return failure instanceof UnknownHostException
                ? "no such host"
                : String.valueOf(failure.getMessage());
    }

    private Socket tunnel() throws IOException {
        Socket socket = HttpWire.connected(new Socket(), proxy.address());
        try {
            socket.setSoTimeout(TUNNEL_MILLIS);
            String target = server.getHost() + ":" + HttpWire.port(server);
            String head = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n";
            socket.getOutputStream()
                    .write((head + authorization() + "\r\n").getBytes(StandardCharsets.UTF_8));
            // Not buffered, so that it takes no byte of the tunnel.
            int status = HttpWire.answer(socket.getInputStream(), socket).status();
            noTunnels = NO_TUNNELS.contains(status);
            if (status / 100 != 2) {
                throw new IOException(
                        "status "
                                + status
                                + (status == 407 ? ", so check USER:PASSWORD@ in its URL" : ""));
            }
            return socket;
        } catch (IOException | RuntimeException broken) {
            socket.close();
            throw broken;
        }
    }

    private String authorization() {
        return proxy.authorization()
                .map(text -> "Proxy-Authorization: " + text + "\r\n")
                .orElse("");
    }

    /// One way to the server. It closes its connection if the other way was faster.
    private static final class Attempt {
        final CountDownLatch ended = new CountDownLatch(1);
        final CompletableFuture<Exception> failure = new CompletableFuture<>();
        volatile @Nullable Socket socket;
        private final Callable<Socket> connect;
        private final CompletableFuture<Socket> winner;

        Attempt(Callable<Socket> connect, CompletableFuture<Socket> winner) {
            this.connect = connect;
            this.winner = winner;
        }

        void start() {
            Thread.ofPlatform().daemon().name("stoker-connect").start(this::run);
        }

        private void run() {
            try {
                Socket ready = connect.call();
                socket = ready;
                if (!winner.complete(ready)) {
                    ready.close();
                }
            } catch (Exception failed) {
                failure.complete(failed);
            } finally {
                ended.countDown();
            }
        }
    }
}
