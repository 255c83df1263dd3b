package io.stoker.client.wire;

import io.stoker.model.edge.HttpProxy;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/// Reaches a server through a proxy, by `CONNECT`.
final class ProxyTunnel {
    private static final int REPLY_MILLIS = 5_000;

    private ProxyTunnel() {}

    static Socket open(Socket socket, HttpProxy proxy, URI server) throws IOException {
        try {
            HttpWire.connected(socket, proxy.address()).setSoTimeout(REPLY_MILLIS);
            String target = server.getHost() + ":" + HttpWire.port(server);
            String head =
                    "CONNECT "
                            + target
                            + " HTTP/1.1\r\nHost: "
                            + target
                            + "\r\n"
                            + proxy.authorization()
                                    .map(text -> "Proxy-Authorization: " + text + "\r\n")
                                    .orElse("");
            socket.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.UTF_8));
            // Not buffered, so that it takes no byte of the tunnel.
            int status = HttpWire.answer(socket.getInputStream(), socket).status();
            if (status / 100 != 2) {
                throw new IOException(
                        "status "
                                + status
                                + (status == 407 ? ", so check USER:PASSWORD@ in its URL" : ""));
            }
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw proxy.failure(server, failed);
        }
    }
}
