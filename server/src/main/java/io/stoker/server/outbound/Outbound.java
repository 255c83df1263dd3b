package io.stoker.server.outbound;

import io.stoker.model.edge.HttpProxy;
import io.stoker.model.edge.Proxies;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects through the proxy of the controller's environment, and directly where that fails.
public final class Outbound {
    private static final Logger LOG = LoggerFactory.getLogger(Outbound.class);
    private static final String DISABLED_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";
    private static final int PROXY_CONNECT_MILLIS = 3_000;
    private static final long DIRECT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Function<URI, Optional<HttpProxy>> proxies;

    /// When a server was last reached only without the proxy, by host and port.
    private final Map<String, Long> directNanos = new ConcurrentHashMap<>();

    /// Sets a connection's method, headers and timeouts.
    public interface Setup {
        void apply(HttpURLConnection connection) throws IOException;
    }

    /// @param <T> the result of a call
    public interface Call<T> {
        T over(HttpURLConnection connection) throws IOException;
    }

    /// Neither way works. The message has both causes, and no path or password.
    public static final class NoRouteException extends IOException {
        private static final long serialVersionUID = 1;

        NoRouteException(String message) {
            super(message);
        }
    }

    public Outbound(Function<URI, Optional<HttpProxy>> proxies) {
        this.proxies = proxies;
    }

    public static Outbound ofEnvironment() {
        var proxies = new Proxies(System.getenv());
        // By default Java sends a proxy no password for a tunnel. It reads this at its first call.
        if (proxies.apply(URI.create("https://host.invalid"))
                .flatMap(HttpProxy::authorization)
                .isPresent()) {
            System.getProperties().putIfAbsent(DISABLED_SCHEMES, "");
        }
        return new Outbound(proxies);
    }

    /// {@return a connection over which no request has been sent}
    public HttpURLConnection connect(URI url, Setup setup) throws IOException {
        Call<HttpURLConnection> connect =
                connection -> {
                    connection.connect();
                    return connection;
                };
        return call(url, setup, connect);
    }

    /// {@return the result of `call`, which is repeated without the proxy if it throws}
    public <T> T call(URI url, Setup setup, Call<T> call) throws IOException {
        HttpProxy proxy = proxyFor(url).orElse(null);
        if (proxy == null) {
            try {
                return direct(url, setup, call);
            } catch (IOException failed) {
                directNanos.remove(server(url));
                throw failed;
            }
        }
        try {
            return call.over(proxied(url, proxy, setup));
        } catch (IOException first) {
            try {
                T result = direct(url, setup, call);
                directNanos.put(server(url), System.nanoTime());
                LOG.info(
                        "{} is called directly, since {} fails: {}",
                        server(url),
                        proxy,
                        first.toString());
                return result;
            } catch (IOException second) {
                throw new NoRouteException(
                        "through %s: %s; directly: %s".formatted(proxy, first, second));
            }
        }
    }

    /// {@return whether the environment names a proxy for a URL}
    public boolean hasProxy(URI url) {
        return proxies.apply(url).isPresent();
    }

    private Optional<HttpProxy> proxyFor(URI url) {
        long now = System.nanoTime();
        directNanos.values().removeIf(at -> now - at > DIRECT_NANOS);
        return proxies.apply(url).filter(_ -> !directNanos.containsKey(server(url)));
    }

    private static String server(URI url) {
        return url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
    }

    private static <T> T direct(URI url, Setup setup, Call<T> call) throws IOException {
        var connection = (HttpURLConnection) url.toURL().openConnection();
        setup.apply(connection);
        return call.over(connection);
    }

    private static HttpURLConnection proxied(URI url, HttpProxy proxy, Setup setup)
            throws IOException {
        var route = new Proxy(Proxy.Type.HTTP, proxy.address());
        var connection = (HttpURLConnection) url.toURL().openConnection(route);
        setup.apply(connection);
        connection.setConnectTimeout(PROXY_CONNECT_MILLIS);
        if (!proxy.credentials().isEmpty()) {
            connection.setAuthenticator(new ProxyPassword(proxy.credentials().split(":", 2)));
        }
        return connection;
    }

    /// A server that asks for a password must not get the proxy's.
    private static final class ProxyPassword extends Authenticator {
        private final String[] parts;

        ProxyPassword(String[] parts) {
            this.parts = parts;
        }

        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            return getRequestorType() == RequestorType.PROXY
                    ? new PasswordAuthentication(parts[0], parts[1].toCharArray())
                    : null;
        }
    }
}
