package io.stoker.client.clusters;

import io.stoker.client.wire.Transport;
import io.stoker.client.wire.TransportRequestBuilder;
import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;

/// Renews the token of a sign-in when a controller refuses it, and repeats the request.
public final class RenewingTransport implements Transport {
    private static final String HEADER = "Authorization";

    private final Renewal renewal;
    private final Transport transport;

    /// What the client sends for as long as it lives.
    private final String first;

    private volatile String current;

    /// Where the next token comes from.
    public interface Renewal {
        /// {@return the refused token if there is no other}
        String renewed(URI server, String refused);
    }

    public RenewingTransport(String token, Transport transport, Renewal renewal) {
        this.renewal = renewal;
        this.transport = transport;
        this.first = token;
        this.current = token;
    }

    @Override
    public Answer send(URI server, Request request) throws IOException {
        if (!("Bearer " + first).equals(request.headers().get(HEADER))) {
            return transport.send(server, request);
        }
        String sent = current;
        Answer answer = transport.send(server, with(sent, request));
        if (answer.status() != 401) {
            return answer;
        }
        answer.close();
        current = renewal.renewed(server, sent);
        return transport.send(server, with(current, request));
    }

    private static Request with(String token, Request request) {
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        headers.put(HEADER, "Bearer " + token);
        return TransportRequestBuilder.builder(request).headers(headers).build();
    }
}
