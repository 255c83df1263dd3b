package io.stoker.server.view;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Where the operator lets notifications go.
///
/// @param hosts each `HOST`, `HOST:PORT` or `*.DOMAIN`; without a port, the scheme's own
/// @param command a line for `sh`; empty for none
public record NotifyRules(List<String> hosts, String command) {

    public static final NotifyRules NONE = new NotifyRules(List.of(), "");

    /// {@return why a webhook may not be called; empty when it may}
    public Optional<String> refuses(String webhook) {
        URI url;
        try {
            url = new URI(webhook);
        } catch (java.net.URISyntaxException malformed) {
            return Optional.of("expected a URL, found: " + malformed.getReason());
        }
        String host = String.valueOf(url.getHost()).toLowerCase(Locale.ROOT);
        int usual = url.getScheme().equals("https") ? 443 : 80;
        int port = url.getPort() < 0 ? usual : url.getPort();
        for (String allowed : hosts) {
            String pattern =
                    allowed.toLowerCase(Locale.ROOT)
                            + (allowed.matches(".*:\\d+") ? "" : ":" + usual);
            if (url.getHost() != null
                    && (pattern.startsWith("*.")
                            ? (host + ":" + port).endsWith(pattern.substring(1))
                            : pattern.equals(host + ":" + port))) {
                return Optional.empty();
            }
        }
        return Optional.of(
                "expected a host that the setting notifyHosts allows (%s), found %s:%d; ask an operator to add it"
                        .formatted(
                                hosts.isEmpty() ? "none" : String.join(", ", hosts), host, port));
    }
}
