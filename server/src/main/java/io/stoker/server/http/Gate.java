package io.stoker.server.http;

import io.stoker.server.access.Identity;
import io.stoker.server.access.TokenText;
import io.stoker.server.access.Tokens;
import java.util.Locale;
import java.util.Optional;

/// Decides who may call.
///
/// On a loopback address the `Host` must be a loopback name, so that a web page cannot reach the
/// server by rebinding its own name; a request that changes something and names an `Origin` must
/// come from this server's own pages, so that a page elsewhere cannot forge it. The public URL of a
/// reverse proxy counts as this server's own name.
final class Gate {

    /// What a request that another controller passes on was called by. It only names a cookie.
    static final String CALLED_PORT = "stoker-called-port";

    private static final String BEARER = "Bearer ";

    private final HttpConfig config;
    private final Tokens tokens;

    Gate(HttpConfig config, Tokens tokens) {
        this.config = config;
        this.tokens = tokens;
    }

    /// {@return why the request is refused, empty when its names are right}
    Optional<Problem> refusal(Request request) {
        String host = request.header("host").orElse("");
        if (config.onLoopback() && !isLoopbackName(withoutPort(host)) && !isPublicHost(host)) {
            return Optional.of(
                    Problem.of(
                            ProblemCode.FOREIGN_HOST,
                            "Host: expected localhost or a loopback address, found %s; bind another address with --http HOST:PORT, or name a reverse proxy with --public-url URL"
                                    .formatted(host.isEmpty() ? "nothing" : host)));
        }
        Optional<String> origin = request.header("origin");
        if (request.changes()
                && origin.isPresent()
                && !sameSite(origin.get(), host)
                && !isPublicOrigin(origin.get())) {
            return Optional.of(
                    Problem.of(
                            ProblemCode.FOREIGN_ORIGIN,
                            "Origin: expected this server's own (%s), found %s; name a reverse proxy with --public-url URL"
                                    .formatted(host, origin.get())));
        }
        return Optional.empty();
    }

    /// Proxies often pass the name on without its port.
    private boolean isPublicHost(String host) {
        return config.publicUrl()
                .filter(url -> withoutPort(host).equalsIgnoreCase(url.getHost()))
                .isPresent();
    }

    /// Browsers leave out the default port of a scheme.
    private boolean isPublicOrigin(String origin) {
        return config.publicUrl()
                .map(url -> url.toString().replaceAll("^(https:.*):443$|^(http:.*):80$", "$1$2"))
                .filter(origin::equalsIgnoreCase)
                .isPresent();
    }

    /// {@return who calls}
    ///
    /// @param weighty whether the call changes something, or reads what is worth as much
    /// @throws ProblemException when nobody is let in so
    Identity identify(Request request, boolean weighty) {
        if (config.access().open()) {
            return Identity.ANYBODY;
        }
        Optional<String> cookie = session(request);
        String token = cookie.isPresent() ? cookie.get() : bearer(request);
        Identity who = known(tokens.identify(token));
        boolean session = tokens.isSession(who);
        if (weighty && (session || cookie.isPresent())) {
            requirePage(request, session ? token : "");
        }
        return who;
    }

    private static String bearer(Request request) {
        String header = request.header("authorization").orElse("");
        if (header.isEmpty()) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNAUTHORIZED,
                            "Authorization: expected a bearer token, found none"));
        }
        if (!header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.INVALID_TOKEN,
                            "Authorization: expected Bearer and a token, found something else"));
        }
        return header.substring(BEARER.length()).strip();
    }

    /// A browser gives the cookie to every program that answers on this host, whatever its port,
    /// and each of them could send it on, in a cookie or as a bearer's token. Only the dashboard
    /// knows the word that it was told when it signed in.
    ///
    /// @param session the session's token, empty when the cookie holds another one
    private static void requirePage(Request request, String session) {
        String word = request.header("x-stoker-csrf").orElse("");
        if (session.isEmpty() || !TokenText.parse(session).isOfPage(word)) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.FOREIGN_ORIGIN,
                            "X-Stoker-Csrf: expected the word that signing in gave to the dashboard; sign in again"));
        }
    }

    /// {@return the name of the session's cookie: servers on other ports of this host have others}
    static String cookieName(Request request) {
        return "stoker-session-" + port(request);
    }

    /// {@return the port that the caller called; empty for the usual one}
    static String port(Request request) {
        String host = request.header("host").orElse("");
        return request.header(CALLED_PORT)
                .orElseGet(() -> host.substring(withoutPort(host).length()).replace(":", ""));
    }

    /// {@return the token of the browser's session, where the request shows no other}
    static Optional<String> session(Request request) {
        if (request.header("authorization").isPresent()) {
            return Optional.empty();
        }
        String name = cookieName(request) + "=";
        for (String part : request.header("cookie").orElse("").split(";")) {
            String one = part.strip();
            if (one.startsWith(name) && one.length() > name.length()) {
                return Optional.of(one.substring(name.length()));
            }
        }
        return Optional.empty();
    }

    /// {@return who a token lets in}
    ///
    /// @throws ProblemException when it lets nobody in
    static Identity known(Tokens.Answer answer) {
        return switch (answer) {
            case Tokens.Known(Identity identity) -> identity;
            case Tokens.Refused(Tokens.Reason reason, String message) ->
                    throw new ProblemException(
                            Problem.of(
                                    reason == Tokens.Reason.EXPIRED
                                            ? ProblemCode.EXPIRED_TOKEN
                                            : ProblemCode.INVALID_TOKEN,
                                    "Authorization: " + message));
        };
    }

    private static boolean sameSite(String origin, String host) {
        int scheme = origin.indexOf("://");
        return scheme > 0 && origin.substring(scheme + 3).equalsIgnoreCase(host);
    }

    private static String withoutPort(String host) {
        int bracket = host.indexOf(']');
        int colon = host.indexOf(':', Math.max(bracket, 0));
        return colon < 0 ? host : host.substring(0, colon);
    }

    /// {@return whether a name or address can only mean this machine}
    static boolean isLoopbackName(String name) {
        String host = name.toLowerCase(Locale.ROOT);
        return host.equals("localhost")
                || host.endsWith(".localhost")
                || host.equals("::1")
                || host.equals("[::1]")
                || host.matches("127(\\.\\d{1,3}){3}");
    }
}
