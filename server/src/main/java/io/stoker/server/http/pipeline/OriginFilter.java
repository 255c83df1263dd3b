package io.stoker.server.http.pipeline;

import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.server.http.Route;
import java.util.Optional;

/// Refuses requests that a web page of another site could have made.
///
/// On a loopback address the `Host` must be a loopback name, so that a web page cannot reach the
/// server by rebinding its own name; a request that changes something and names an `Origin` must
/// come from this server's own pages, so that a page elsewhere cannot forge it. The public URL of a
/// reverse proxy counts as this server's own name.
public final class OriginFilter implements Filter {
    private final HttpConfig config;
    private final String flag;

    OriginFilter(HttpConfig config) {
        this(config, "--http");
    }

    /// @param flag the setting that moves the port, for messages
    public OriginFilter(HttpConfig config, String flag) {
        this.config = config;
        this.flag = flag;
    }

    @Override
    public Reply apply(Request request, Route.Handler next) {
        require(
                request.header("host").orElse(""),
                request.header("origin").filter(_ -> request.changes()));
        return next.handle(request);
    }

    /// Checks the headers `Host` and `Origin`.
    ///
    /// @throws ProblemException if one of them is foreign
    public void require(String host, Optional<String> origin) {
        if (config.onLoopback()
                && !HttpConfig.isLoopbackName(Gate.withoutPort(host))
                && !isPublicHost(host)) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.FOREIGN_HOST,
                            "Host: expected localhost or a loopback address, found %s; bind another address with %s HOST:PORT, or name a reverse proxy with --public-url URL"
                                    .formatted(host.isEmpty() ? "nothing" : host, flag)));
        }
        if (origin.isPresent() && !isOwn(host, origin.get())) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.FOREIGN_ORIGIN,
                            "Origin: expected this server's own (%s), found %s; name a reverse proxy with --public-url URL"
                                    .formatted(host, origin.get())));
        }
    }

    /// {@return whether an origin is that of this server's own pages}
    public boolean isOwn(String host, String origin) {
        return sameSite(origin, host) || isPublicOrigin(origin);
    }

    /// Proxies often pass the name on without its port.
    private boolean isPublicHost(String host) {
        return config.publicUrl()
                .filter(url -> Gate.withoutPort(host).equalsIgnoreCase(url.getHost()))
                .isPresent();
    }

    /// Browsers leave out the default port of a scheme.
    private boolean isPublicOrigin(String origin) {
        return config.publicUrl()
                .map(url -> url.toString().replaceAll("^(https:.*):443$|^(http:.*):80$", "$1$2"))
                .filter(origin::equalsIgnoreCase)
                .isPresent();
    }

    private static boolean sameSite(String origin, String host) {
        int scheme = origin.indexOf("://");
        return scheme > 0 && origin.substring(scheme + 3).equalsIgnoreCase(host);
    }
}
