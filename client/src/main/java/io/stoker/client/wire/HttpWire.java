package io.stoker.client.wire;

import io.stoker.model.edge.BulkInputStream;
import io.stoker.model.edge.HttpProxy;
import io.stoker.model.edge.Proxies;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// One HTTP/1.1 request at a time over a connection. Leaner than a general client, because a verb
/// makes few requests and should not load and start more than they need.
public final class HttpWire implements Transport {
    private static final int CONNECT_MILLIS = 3_000;
    private static final int MAX_LINE_BYTES = 64 * 1024;

    /// A firewall may drop a connection that was idle for longer, and tell nobody.
    private static final long MAX_IDLE_NANOS = 5_000_000_000L;

    private final Optional<SSLSocketFactory> sockets;
    private final boolean keepsAlive;
    private final Function<URI, Optional<HttpProxy>> proxies;

    private final Supplier<Socket> newSockets;

    private final AtomicReference<@Nullable Idle> idle = new AtomicReference<>();

    private final ListenerCheck listeners = new ListenerCheck();

    /// @param checked whether its listener may get a token
    private record Idle(URI server, Socket socket, boolean checked, long sinceNanos) {}

    /// @param sockets make connections to an `https` server; Java's own when absent
    public HttpWire(Optional<SSLSocketFactory> sockets) {
        this(sockets, false, Proxies.NONE, Socket::new);
    }

    private HttpWire(
            Optional<SSLSocketFactory> sockets,
            boolean keepsAlive,
            Function<URI, Optional<HttpProxy>> proxies,
            Supplier<Socket> newSockets) {
        this.newSockets = newSockets;
        this.proxies = proxies;
        this.sockets = sockets;
        this.keepsAlive = keepsAlive;
    }

    /// {@return a transport that keeps its last connection open for the next repeatable request} It
    /// suits a command, whose exit closes that connection.
    public static HttpWire keepingAlive(Optional<SSLSocketFactory> sockets) {
        return new HttpWire(sockets, true, Proxies.NONE, Socket::new);
    }

    /// {@return the same, with a proxy for some servers}
    public HttpWire through(Function<URI, Optional<HttpProxy>> chosen) {
        return new HttpWire(sockets, keepsAlive, chosen, newSockets);
    }

    /// {@return the same, with unconnected sockets from one who closes them in the end}
    public HttpWire withSockets(Supplier<Socket> owned) {
        return new HttpWire(sockets, keepsAlive, proxies, owned);
    }

    @Override
    public Answer send(URI server, Request request) throws IOException {
        // The request is sent again when the server turns out to have closed the connection.
        if (keeps(request)
                && ServerClient.repeatable(request.method(), request.pathAndQuery())
                && idle.getAndSet(null) instanceof Idle last) {
            try {
                if (last.server().equals(server)
                        && (last.checked() || !ListenerCheck.applies(server, request))
                        && System.nanoTime() - last.sinceNanos() < MAX_IDLE_NANOS) {
                    return exchange(last.socket(), server, request);
                }
                last.socket().close();
            } catch (SocketTimeoutException silent) {
                throw silent;
            } catch (IOException closed) {
                // A new connection follows.
            }
        }
        Socket socket;
        try {
            socket = connect(server, request.headerMillis());
            if (ListenerCheck.applies(server, request)) {
                check(socket, server, request);
            }
        } catch (IOException away) {
            throw new NotSent(away);
        }
        return exchange(socket, server, request);
    }

    /// Asks on the connection that will carry the token, so that nobody can take the port in
    /// between.
    private void check(Socket socket, URI server, Request request) throws IOException {
        try {
            listeners.require(
                    new InetSocketAddress(socket.getInetAddress(), socket.getPort()),
                    request,
                    question -> {
                        socket.getOutputStream().write(bytes(server, question, true));
                        return answer(new BufferedInputStream(socket.getInputStream()), socket);
                    });
        } catch (IOException | RuntimeException refused) {
            socket.close();
            throw refused;
        }
    }

    private boolean keeps(Request request) {
        return keepsAlive
                && request.pathAndQuery().startsWith("/api/")
                && !request.headers().containsKey("Upgrade");
    }

    private Answer exchange(Socket socket, URI server, Request request) throws IOException {
        try {
            socket.setSoTimeout(request.headerMillis());
            socket.getOutputStream().write(bytes(server, request, keeps(request)));
            socket.getOutputStream().flush();
            Answer answer =
                    answer(new BufferedInputStream(socket.getInputStream(), 64 * 1024), socket);
            socket.setSoTimeout(request.bodyMillis());
            if (keeps(request)
                    && !answer.header("connection").equalsIgnoreCase("close")
                    && answer.body() instanceof Counted body) {
                return new Answer(
                        answer.status(),
                        answer.headers(),
                        body,
                        new Release(server, socket, ListenerCheck.applies(server, request), body));
            }
            return answer;
        } catch (IOException | RuntimeException broken) {
            socket.close();
            throw broken;
        }
    }

    /// Keeps the connection of an answer that was read to its end.
    private final class Release implements Closeable {
        private final URI server;
        private final Socket socket;
        private final boolean checked;
        private final Counted body;
        private boolean released;

        Release(URI server, Socket socket, boolean checked, Counted body) {
            this.checked = checked;
            this.server = server;
            this.socket = socket;
            this.body = body;
        }

        @Override
        public void close() throws IOException {
            if (body.left > 0) {
                socket.close();
            } else if (!released) {
                released = true;
                if (idle.getAndSet(new Idle(server, socket, checked, System.nanoTime()))
                        instanceof Idle older) {
                    older.socket().close();
                }
            }
        }
    }

    private Socket connect(URI server, int readMillis) throws IOException {
        Optional<HttpProxy> proxy = proxies.apply(server);
        Socket plain =
                proxy.isPresent()
                        ? ProxyTunnel.open(newSockets.get(), proxy.get(), server)
                        : connected(
                                newSockets.get(),
                                new InetSocketAddress(host(server), port(server)));
        return handshake(plain, server, readMillis);
    }

    private static boolean isSecure(URI server) {
        return "https".equalsIgnoreCase(server.getScheme());
    }

    static int port(URI server) {
        return server.getPort() >= 0 ? server.getPort() : isSecure(server) ? 443 : 80;
    }

    static String host(URI server) {
        String host = server.getHost();
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    static Socket connected(Socket socket, InetSocketAddress address) throws IOException {
        try {
            socket.connect(address, CONNECT_MILLIS);
            socket.setTcpNoDelay(true);
            return socket;
        } catch (IOException | RuntimeException broken) {
            socket.close();
            throw broken;
        }
    }

    private Socket handshake(Socket plain, URI server, int readMillis) throws IOException {
        try {
            plain.setSoTimeout(readMillis);
            if (!isSecure(server)) {
                return plain;
            }
            SSLSocketFactory factory =
                    sockets.orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());
            javax.net.ssl.SSLSocket wrapped =
                    (javax.net.ssl.SSLSocket)
                            factory.createSocket(plain, host(server), port(server), true);
            javax.net.ssl.SSLParameters parameters = wrapped.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            wrapped.setSSLParameters(parameters);
            try {
                wrapped.startHandshake();
            } catch (java.net.SocketException reset) {
                throw new javax.net.ssl.SSLHandshakeException("handshake interrupted", reset);
            }
            return wrapped;
        } catch (IOException | RuntimeException broken) {
            plain.close();
            throw broken;
        }
    }

    private static byte[] bytes(URI server, Request request, boolean keep) throws IOException {
        StringBuilder head = new StringBuilder(256);
        head.append(request.method())
                .append(' ')
                .append(request.pathAndQuery())
                .append(" HTTP/1.1\r\n");

        head.append("Host: ").append(server.getAuthority()).append("\r\n");
        head.append(
                        request.headers().containsKey("Upgrade")
                                ? "Connection: Upgrade"
                                : keep ? "Connection: keep-alive" : "Connection: close")
                .append("\r\nUser-Agent: stoker-cli\r\n");
        request.headers()
                .forEach((name, value) ->
                        head.append(name).append(": ").append(value).append("\r\n"));
        if (request.body().length > 0 || !request.method().equals("GET")) {
            head.append("Content-Length: ").append(request.body().length).append("\r\n");
        }
        head.append("\r\n");
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(head.toString().getBytes(StandardCharsets.UTF_8));
        all.write(request.body());
        return all.toByteArray();
    }

    /// {@return the answer that comes in, read up to its body}
    static Answer answer(InputStream in, Socket socket) throws IOException {
        while (true) {
            String[] status = line(in).split(" ", 3);
            if (status.length < 2 || !status[0].startsWith("HTTP/")) {
                throw new IOException("the answer is not HTTP");
            }
            int code = number(status[1], 10);
            Map<String, String> headers = new LinkedHashMap<>();
            for (String line = line(in); !line.isEmpty(); line = line(in)) {
                int colon = line.indexOf(':');
                if (colon > 0) {
                    headers.put(
                            line.substring(0, colon).toLowerCase(Locale.ROOT),
                            line.substring(colon + 1).strip());
                }
            }
            if (code >= 200 || code == 101) {
                return new Answer(code, headers, body(in, headers, code), socket);
            }
        }
    }

    private static InputStream body(InputStream in, Map<String, String> headers, int code)
            throws IOException {
        if (code == 101) {
            return in;
        }
        if (code == 204 || code == 304) {
            return InputStream.nullInputStream();
        }
        if (headers.getOrDefault("transfer-encoding", "")
                .toLowerCase(Locale.ROOT)
                .contains("chunked")) {
            return new Chunks(in);
        }
        String length = headers.getOrDefault("content-length", "");
        return length.isEmpty() ? in : new Counted(in, number(length, 10));
    }

    private static int number(String text, int radix) throws IOException {
        try {
            int number = Integer.parseInt(text.strip(), radix);
            if (number < 0) {
                throw new IOException("the answer is not HTTP: expected 0 or more, found " + text);
            }
            return number;
        } catch (NumberFormatException notANumber) {
            throw new IOException("the answer is not HTTP: expected a number, found " + text);
        }
    }

    private static String line(InputStream in) throws IOException {
        return line(in, MAX_LINE_BYTES);
    }

    /// {@return the next line without its end}
    static String line(InputStream in, int mostBytes) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(128);
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException(
                        "the server closed the connection in the middle of its answer");
            }
            if (line.size() > mostBytes) {
                throw new IOException(
                        "the answer is not HTTP: a line of more than %d KiB"
                                .formatted(mostBytes >> 10));
            }
            if (next != '\r') {
                line.write(next);
            }
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    /// A body of known length.
    private static final class Counted extends BulkInputStream {
        private final InputStream in;
        private long left;

        Counted(InputStream in, long length) {
            this.in = in;
            this.left = length;
        }

        @Override
        public int read(byte[] into, int offset, int most) throws IOException {
            if (left == 0) {
                return -1;
            }
            int read = in.read(into, offset, (int) Math.min(most, left));
            if (read < 0) {
                throw new EOFException(
                        "the server closed the connection in the middle of its answer");
            }
            left -= read;
            return read;
        }
    }

    /// A body in chunks (RFC 9112, section 7.1).
    private static final class Chunks extends BulkInputStream {
        private final InputStream in;
        private long left;
        private boolean begun;
        private boolean ended;

        Chunks(InputStream in) {
            this.in = in;
        }

        @Override
        public int read(byte[] into, int offset, int most) throws IOException {
            if (ended || most == 0) {
                return ended ? -1 : 0;
            }
            if (left == 0) {
                nextChunk();
                if (ended) {
                    return -1;
                }
            }
            int read = in.read(into, offset, (int) Math.min(most, left));
            if (read < 0) {
                throw new EOFException(
                        "the server closed the connection in the middle of its answer");
            }
            left -= read;
            return read;
        }

        private void nextChunk() throws IOException {
            if (begun) {
                line(in);
            }
            begun = true;
            String size = line(in);
            int extension = size.indexOf(';');
            left = number(extension < 0 ? size : size.substring(0, extension), 16);
            ended = left == 0;
        }
    }
}
