package io.stoker.server.http.pipeline;

import io.stoker.model.edge.Duplex;
import io.stoker.model.edge.Frames;
import io.stoker.server.http.Reply;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// Passes a request for a tunnel on to the leader. Java's HTTP client cannot upgrade a connection.
record TunnelRelay(Optional<SSLContext> tls) {

    private static final int CONNECT_MILLIS = 1_000;
    private static final int ANSWER_MILLIS = 35_000;
    private static final int MAX_REPLY_BYTES = 64 << 10;

    /// A tunnel that opens after the future was cancelled is closed.
    CompletableFuture<Reply> passOnAsync(java.net.http.HttpRequest out) {
        var answer = new CompletableFuture<Reply>();
        Thread.startVirtualThread(() -> {
            try {
                Reply reply = passOn(out);
                if (!answer.complete(reply) && reply instanceof Reply.Tunnel(Duplex late)) {
                    late.close();
                }
            } catch (IOException | RuntimeException failed) {
                answer.completeExceptionally(failed);
            }
        });
        return answer;
    }

    /// @param out the request for the leader, without a body
    Reply passOn(java.net.http.HttpRequest out) throws IOException {
        URI uri = out.uri();
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), CONNECT_MILLIS);
            plain.setTcpNoDelay(true);
            plain.setSoTimeout(ANSWER_MILLIS);
            Socket socket = tls.isEmpty() ? plain : secure(plain, uri);
            StringBuilder head =
                    new StringBuilder(
                            "GET %s%s HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\nUpgrade: %s\r\n"
                                    .formatted(
                                            uri.getRawPath(),
                                            uri.getRawQuery() == null
                                                    ? ""
                                                    : "?" + uri.getRawQuery(),
                                            uri.getAuthority(),
                                            Frames.PROTOCOL));
            out.headers()
                    .map()
                    .forEach((name, values) ->
                            head.append(name)
                                    .append(": ")
                                    .append(values.getFirst())
                                    .append("\r\n"));
            socket.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.UTF_8));
            InputStream in = new BufferedInputStream(socket.getInputStream(), MAX_REPLY_BYTES);
            Matcher answer =
                    Pattern.compile(
                                    "(?is)HTTP/1\\.1 (\\d{3})(?:.*\r\ncontent-length: *(\\d{1,4})\r)?")
                            .matcher(head(in));
            if (!answer.lookingAt()) {
                throw new IOException("the leader's answer is not HTTP");
            }
            if (answer.group(1).equals("101")) {
                plain.setSoTimeout(0);
                return new Reply.Tunnel(new Duplex(in, socket.getOutputStream(), plain));
            }
            try (plain) {
                byte[] body =
                        in.readNBytes(
                                answer.group(2) == null ? 0 : Integer.parseInt(answer.group(2)));
                return new Reply.Full(
                        Integer.parseInt(answer.group(1)),
                        "application/problem+json",
                        body,
                        Map.of());
            }
        } catch (IOException | RuntimeException failed) {
            plain.close();
            throw failed;
        }
    }

    private Socket secure(Socket plain, URI uri) throws IOException {
        SSLSocket socket =
                (SSLSocket)
                        tls.orElseThrow()
                                .getSocketFactory()
                                .createSocket(plain, uri.getHost(), uri.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.length() < MAX_REPLY_BYTES
                && head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the leader closed the connection");
            }
            head.append((char) next);
        }
        return head.toString();
    }
}
