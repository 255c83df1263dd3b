package io.stoker.client;

import io.stoker.api.service.LiveGateway;
import io.stoker.client.wire.ServerClient;
import io.stoker.client.wire.Transport;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// The gateways of a cluster, and requests to services through them.
public final class Gateways {
    /// Above the longest time that a request waits for a replica and its first byte by default.
    private static final int TIMEOUT_MILLIS = 1_260_000;

    private static final Pattern PATH = Pattern.compile("/[!-~]*");
    private static final Pattern METHOD = Pattern.compile("[A-Z]+");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|\\[::1]|127(\\.\\d+){3}");

    private final Endpoint collection;
    private final Deque<URI> known = new ArrayDeque<>();

    Gateways(Endpoint collection) {
        this.collection = collection;
    }

    /// {@return the gateways that report to the leader, built-in ones first}
    public Items<LiveGateway> list() {
        return collection.page(LiveGateway.class);
    }

    /// Sends a request to a service through the first gateway that can be reached. This object
    /// remembers the gateways, so keep it for further requests.
    ///
    /// @param path on the replica, with its query, such as `/v1/completions`
    /// @param json the body; empty for none
    /// @return the answer of any status, with a body that arrives as the replica writes it; the
    ///   caller closes it
    public Transport.Answer route(String service, String method, String path, String json)
            throws IOException {
        if (!METHOD.matcher(method).matches() || !PATH.matcher(path).matches()) {
            throw new IllegalArgumentException(
                    "expected a method and an encoded path that begins with /, found %s %s"
                            .formatted(method, path));
        }
        if (known.isEmpty()) {
            list().values().forEach(gateway -> known.add(URI.create(gateway.url())));
        }
        IOException last =
                new IOException("the cluster has no gateway; start one with `stoker gateway`");
        for (; !known.isEmpty(); known.removeFirst()) {
            URI gateway = known.getFirst();
            var request =
                    new Transport.Request(
                            method,
                            "/s/" + ServerClient.encode(service) + path,
                            headers(gateway, json),
                            json.getBytes(StandardCharsets.UTF_8),
                            TIMEOUT_MILLIS,
                            TIMEOUT_MILLIS);
            try {
                return collection.server().transport().send(gateway, request);
            } catch (Transport.NotSent unreachable) {
                last = unreachable;
            }
        }
        throw last;
    }

    private Map<String, String> headers(URI gateway, String json) {
        Map<String, String> headers = new LinkedHashMap<>();
        if (!json.isEmpty()) {
            headers.put("Content-Type", "application/json");
        }
        // A remote cluster's loopback address is some other program on this machine.
        boolean safe =
                "https".equals(gateway.getScheme())
                        || loopback(gateway) && loopback(collection.server().server());
        collection
                .server()
                .token()
                .filter(_ -> safe)
                .ifPresent(token -> headers.put("Authorization", "Bearer " + token));
        return headers;
    }

    private static boolean loopback(URI url) {
        return LOOPBACK.matcher(String.valueOf(url.getHost())).matches();
    }
}
