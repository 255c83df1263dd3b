package io.stoker.gateway.http;

import io.vertx.core.net.SocketAddress;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Maps the URLs in a replica's headers to paths of the gateway. The results have no host, so they
/// also hold behind a load balancer.
///
/// @param prefix the part of the path that the replica does not get
public record Locations(SocketAddress replica, String prefix) {
    private static final Pattern ABSOLUTE =
            Pattern.compile("(?i)(?:https?:)?//([^/?#]*):(\\d+)([/?#].*|)");
    private static final Pattern LINK = Pattern.compile("(<)([^<>]*)");
    private static final Pattern REFRESH = Pattern.compile("(?i)(url\\s*=\\s*['\"]?)([^'\"]*)");
    private static final Set<String> OWN_HOSTS =
            Set.of("localhost", "127.0.0.1", "0.0.0.0", "::1", "::");

    /// @param name of the header, in lower case
    String mapped(String name, String value) {
        return switch (name) {
            case "location", "content-location", "operation-location" -> url(value);
            case "link" -> each(LINK, value);
            case "refresh" -> each(REFRESH, value);
            default -> value;
        };
    }

    private String each(Pattern urls, String value) {
        return urls.matcher(value)
                .replaceAll(one -> Matcher.quoteReplacement(one.group(1) + url(one.group(2))));
    }

    private String url(String url) {
        Matcher parts = ABSOLUTE.matcher(url);
        if (!parts.matches()) {
            return url.startsWith("/") && !url.startsWith("//") ? path(url) : url;
        }
        String host = parts.group(1).replace("[", "").replace("]", "");
        boolean own =
                parts.group(2).equals(Integer.toString(replica.port()))
                        && (host.equals(replica.host()) || OWN_HOSTS.contains(host));
        // Two leading slashes would name a host.
        return own ? path(parts.group(3).replaceFirst("^[/\\\\]*", "/")) : url;
    }

    /// A replica that reads `X-Forwarded-Prefix` has added the prefix itself.
    private String path(String path) {
        return (path + "/").startsWith(prefix + "/") || path.startsWith(prefix + "?")
                ? path
                : prefix + path;
    }
}
