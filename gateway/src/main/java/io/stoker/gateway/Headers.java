package io.stoker.gateway;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Decides which headers pass the gateway.
final class Headers {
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

    /// @param token the caller's; empty for none. Some clients repeat it in a header of their own
    /// @param prefix the part of the path that the replica does not get
    static void toReplica(HttpServerRequest request, String token, String prefix, MultiMap out) {
        copy(
                request.headers(),
                out,
                (name, value) ->
                        NOT_TO_REPLICAS.contains(name)
                                || name.startsWith("x-forwarded-")
                                || !token.isEmpty() && value.contains(token));
        out.add("X-Forwarded-For", request.remoteAddress().hostAddress());
        out.add("X-Forwarded-Host", request.getHeader("Host"));
        out.add("X-Forwarded-Proto", request.scheme());
        if (!prefix.isEmpty()) {
            out.add("X-Forwarded-Prefix", prefix);
        }
    }

    /// A replica's CORS headers would open the gateway to other sites.
    static void toCaller(MultiMap in, MultiMap out) {
        copy(
                in,
                out,
                (name, _) -> NOT_TO_CALLERS.contains(name) || name.startsWith("access-control-"));
    }

    private static void copy(
            MultiMap in, MultiMap out, java.util.function.BiPredicate<String, String> dropped) {
        String connection = in.get("Connection");
        List<String> named =
                connection == null
                        ? List.of()
                        : Stream.of(connection.toLowerCase(Locale.ROOT).split(","))
                                .map(String::strip)
                                .toList();
        for (Map.Entry<String, String> header : in) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (!HOP_BY_HOP.contains(name)
                    && !named.contains(name)
                    && !dropped.test(name, header.getValue())) {
                out.add(header.getKey(), header.getValue());
            }
        }
    }
}
