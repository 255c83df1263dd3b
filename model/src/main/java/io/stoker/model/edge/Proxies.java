package io.stoker.model.edge;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Chooses the proxy for a URL by `https_proxy`, `http_proxy` and `no_proxy`, or their upper-case
/// forms. `python/stoker/_proxy.py` has the same rules.
public record Proxies(Map<String, String> environment)
        implements Function<URI, Optional<HttpProxy>> {
    public static final Proxies NONE = new Proxies(Map.of());

    /// A connection to one of these, or to an unspecified address, stays on this machine.
    private static final String LOOPBACK = "localhost,127.0.0.0/8,::1,0.0.0.0,::";

    @Override
    public Optional<HttpProxy> apply(URI url) {
        boolean secure = "https".equalsIgnoreCase(url.getScheme());
        String variable = spelling(secure ? "https_proxy" : "http_proxy");
        if (value(variable).isEmpty() || url.getHost() == null) {
            return Optional.empty();
        }
        String host = bare(url.getHost());
        int port = url.getPort() >= 0 ? url.getPort() : secure ? 443 : 80;
        String direct = LOOPBACK + "," + value(spelling("no_proxy"));
        for (String entry : direct.split("[,\\s]+")) {
            if (covers(entry, host, port)) {
                return Optional.empty();
            }
        }
        return Optional.of(HttpProxy.parse(variable, value(variable)));
    }

    private String spelling(String lowerCase) {
        return value(lowerCase).isEmpty() ? lowerCase.toUpperCase(Locale.ROOT) : lowerCase;
    }

    private String value(String variable) {
        return environment.getOrDefault(variable, "").strip();
    }

    private static String bare(String host) {
        return host.toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]|^\\*?\\.|\\.$", "");
    }

    private static boolean covers(String entry, String host, int port) {
        if (entry.matches("(\\[.*]|[^:]*):\\d+")) {
            int colon = entry.lastIndexOf(':');
            return entry.substring(colon + 1).equals(Integer.toString(port))
                    && covers(entry.substring(0, colon), host, port);
        }
        String name = bare(entry);
        byte[] address = address(host);
        return entry.equals("*")
                || (address.length == 0
                        ? host.equals(name) || host.endsWith("." + name)
                        : contains(name, address));
    }

    /// @param network an address, perhaps with the length of its prefix
    private static boolean contains(String network, byte[] address) {
        String[] parts = network.split("/", 2);
        byte[] first = address(parts[0]);
        int size = 8 * address.length;
        String prefix = parts.length == 1 ? Integer.toString(size) : parts[1];
        if (first.length != address.length || !prefix.matches("\\d{1,3}")) {
            return false;
        }
        int free = size - Integer.parseInt(prefix);
        BigInteger difference = new BigInteger(1, first).xor(new BigInteger(1, address));
        return difference.bitLength() <= free;
    }

    /// {@return no bytes for a name, which is not looked up}
    private static byte[] address(String text) {
        try {
            return InetAddress.ofLiteral(text).getAddress();
        } catch (IllegalArgumentException name) {
            return new byte[0];
        }
    }

    @Override
    public String toString() {
        return "Proxies";
    }
}
