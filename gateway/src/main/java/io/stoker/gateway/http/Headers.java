package io.stoker.gateway.http;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Decides which headers pass the gateway.
public final class Headers {
    private static final String BEARER = "Bearer ";
    private static final String PROTOCOLS = "Sec-WebSocket-Protocol";

    /// Browsers cannot set headers on a WebSocket, so OpenAI's clients send the key as a
    /// subprotocol.
    private static final String KEY_PROTOCOL = "openai-insecure-api-key.";

    /// RFC 9110, section 7.6.1, and the framing, which each side has for itself.
    private static final Set<String> HOP_BY_HOP =
            Set.of(
                    "connection",
                    "keep-alive",
                    "proxy-connection",
                    "te",
                    "trailer",
                    "transfer-encoding",
                    "upgrade",
                    "content-length");

    private static final Set<String> NOT_TO_REPLICAS =
            Set.of(
                    "authorization",
                    "proxy-authorization",
                    "cookie",
                    "host",
                    "expect",
                    "forwarded",
                    "x-real-ip",
                    "x-stoker-csrf");

    /// Browsers apply these to all ports of a host, and so to the dashboard.
    private static final Set<String> NOT_TO_CALLERS =
            Set.of(
                    "set-cookie",
                    "clear-site-data",
                    "strict-transport-security",
                    "alt-svc",
                    "service-worker-allowed");

    private Headers() {}

    /// {@return the caller's token, wherever the clients of OpenAI, Anthropic and Azure put it;
    /// empty for none}
    public static String token(HttpServerRequest request) {
        String header = request.getHeader("Authorization");
        if (header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return header.substring(BEARER.length()).strip();
        }
        for (String name : List.of("X-Api-Key", "Api-Key")) {
            if (request.getHeader(name) instanceof String key) {
                return key;
            }
        }
        return items(request.headers().getAll(PROTOCOLS)).stream()
                .filter(one -> one.startsWith(KEY_PROTOCOL))
                .map(one -> one.substring(KEY_PROTOCOL.length()))
                .findFirst()
                .orElse("");
    }

    public static boolean opensWebSocket(HttpServerRequest request) {
        return request.method() == HttpMethod.GET
                && "websocket".equalsIgnoreCase(request.getHeader("Upgrade"))
                && connectionOptions(request.headers()).contains("upgrade");
    }

    /// @param token the caller's; empty for none. Some clients repeat it in a header of their own
    /// @param prefix the part of the path that the replica does not get
    /// @param proxied whether a trusted proxy has sent the request
    public static void toReplica(
            HttpServerRequest request, String token, String prefix, boolean proxied, MultiMap out) {
        MultiMap in = request.headers();
        List<String> named = connectionOptions(in);
        for (Map.Entry<String, String> header : in) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (isEndToEnd(name, named)
                    && !NOT_TO_REPLICAS.contains(name)
                    && !name.startsWith("x-forwarded-")
                    && (token.isEmpty() || !header.getValue().contains(token))) {
                out.add(header.getKey(), header.getValue());
            }
        }
        addForwarding(request, prefix, proxied, out);
        if (opensWebSocket(request)) {
            // Compressed messages could not be read for their usage.
            upgrade(out).remove("Sec-WebSocket-Extensions").remove(PROTOCOLS);
            items(in.getAll(PROTOCOLS)).stream()
                    .filter(one ->
                            !one.startsWith(KEY_PROTOCOL)
                                    && (token.isEmpty() || !one.contains(token)))
                    .reduce((first, next) -> first + ", " + next)
                    .ifPresent(all -> out.add(PROTOCOLS, all));
        }
    }

    private static void addForwarding(
            HttpServerRequest request, String prefix, boolean proxied, MultiMap out) {
        UnaryOperator<String> earlier =
                name -> proxied ? String.join(", ", request.headers().getAll(name)) : "";
        String callers = earlier.apply("X-Forwarded-For");
        String host = earlier.apply("X-Forwarded-Host");
        String scheme = earlier.apply("X-Forwarded-Proto");
        String peer = request.remoteAddress().hostAddress();
        out.add("X-Forwarded-For", callers.isEmpty() ? peer : callers + ", " + peer);
        out.add("X-Forwarded-Host", host.isEmpty() ? request.getHeader("Host") : host);
        out.add("X-Forwarded-Proto", scheme.isEmpty() ? request.scheme() : scheme);
        if (!prefix.isEmpty()) {
            out.add("X-Forwarded-Prefix", prefix);
        }
        String via = request.version() == HttpVersion.HTTP_1_0 ? "1.0 stoker" : "1.1 stoker";
        out.set(
                "Via",
                out.contains("Via") ? String.join(", ", out.getAll("Via")) + ", " + via : via);
    }

    /// Adds the headers that switch a connection to WebSocket.
    public static MultiMap upgrade(MultiMap out) {
        return out.set("Connection", "Upgrade").set("Upgrade", "websocket");
    }

    /// A replica's CORS headers would open the gateway to other sites.
    public static void toCaller(MultiMap in, Locations locations, MultiMap out) {
        List<String> named = connectionOptions(in);
        for (Map.Entry<String, String> header : in) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (isEndToEnd(name, named)
                    && !NOT_TO_CALLERS.contains(name)
                    && !name.startsWith("access-control-")) {
                out.add(header.getKey(), locations.mapped(name, header.getValue()));
            }
        }
    }

    private static boolean isEndToEnd(String name, List<String> connectionOptions) {
        return !HOP_BY_HOP.contains(name) && !connectionOptions.contains(name);
    }

    private static List<String> connectionOptions(MultiMap headers) {
        List<String> options = items(headers.getAll("Connection"));
        options.replaceAll(one -> one.toLowerCase(Locale.ROOT));
        return options;
    }

    /// {@return the items of lines with commas}
    static List<String> items(List<String> lines) {
        List<String> items = new ArrayList<>();
        for (String line : lines) {
            for (String item : line.split(",", -1)) {
                if (!item.isBlank()) {
                    items.add(item.strip());
                }
            }
        }
        return items;
    }
}
