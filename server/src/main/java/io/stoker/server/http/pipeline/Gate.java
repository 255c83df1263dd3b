package io.stoker.server.http.pipeline;

import io.stoker.model.access.AccessRole;
import io.stoker.model.key.TokenScope;
import io.stoker.server.access.Identity;
import io.stoker.server.access.TokenText;
import io.stoker.server.access.Tokens;
import io.stoker.server.http.Problem;
import io.stoker.server.http.ProblemCode;
import io.stoker.server.http.ProblemException;
import io.stoker.server.http.Reply;
import io.stoker.server.http.Request;
import io.stoker.trust.Holder;
import io.stoker.trust.UntrustedException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/// Finds out who calls, from the bearer token or the cookie of a session.
public final class Gate {

    /// What a request that another controller passes on was called by. It only names a cookie.
    static final String CALLED_PORT = "stoker-called-port";

    private static final String BEARER = "Bearer ";

    private final HttpConfig config;
    private final Tokens tokens;

    Gate(HttpConfig config, Tokens tokens) {
        this.config = config;
        this.tokens = tokens;
    }

    /// {@return who calls}
    ///
    /// @throws ProblemException when nobody is let in so
    Identity identify(Request request, TokenScope.Kind also) {
        if (config.access().open()) {
            return Identity.ANYBODY;
        }
        Optional<String> cookie = session(request);
        // A browser may still have the cookie of an earlier demo.
        if (config.access().guests()
                && request.header("authorization").isEmpty()
                && !(cookie.isPresent()
                        && tokens.identify(cookie.get()) instanceof Tokens.Known
                        && isOfPage(request, cookie.get()))) {
            return Identity.GUEST;
        }
        String token = cookie.isPresent() ? cookie.get() : bearer(request);
        Identity who = known(tokens.identify(token, also));
        boolean session = tokens.isSession(who);
        if (session || cookie.isPresent()) {
            requirePage(request, session ? token : "");
        }
        return who;
    }

    /// {@return the kube-scheduler that calls, with the rights that its routes need}
    ///
    /// @throws ProblemException when its certificate does not count
    Optional<Identity> scheduler(Request request) {
        if (config.clients().isEmpty() || request.header("authorization").isPresent()) {
            return Optional.empty();
        }
        return request.client()
                .certificate()
                .map(this::holder)
                .filter(holder -> holder.kind() == Holder.Kind.SCHEDULER)
                .map(holder ->
                        new Identity(holder.toString(), AccessRole.ADMIN, List.of(), "", 0, 0));
    }

    private Holder holder(X509Certificate certificate) {
        try {
            return config.clients().orElseThrow().check(certificate);
        } catch (UntrustedException refused) {
            throw new ProblemException(
                    Problem.of(
                            ProblemCode.UNAUTHORIZED,
                            "client certificate: expected a valid one, found one that is %s; run `stoker certs scheduler`"
                                    .formatted(refused.refusal().word())));
        }
    }

    /// {@return the reply, which ends when this caller's sign-in does}
    Reply whileSignedIn(Identity who, Reply reply) {
        return new RevocationCheck(() -> tokens.stillLetsIn(who)).guard(reply);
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
        if (!isOfPage(request, session)) {
            throw new ProblemException(
                    Problem.of(
                            request.changes()
                                    ? ProblemCode.FOREIGN_ORIGIN
                                    : ProblemCode.UNAUTHORIZED,
                            "X-Stoker-Csrf: expected the CSRF token of the dashboard's session; sign in again"));
        }
    }

    private static boolean isOfPage(Request request, String session) {
        try {
            return TokenText.parse(session).isOfPage(request.header("x-stoker-csrf").orElse(""));
        } catch (IllegalArgumentException otherKind) {
            return false;
        }
    }

    /// {@return the name of the session's cookie: servers on other ports of this host have others}
    public static String cookieName(Request request) {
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
    public static Identity known(Tokens.Answer answer) {
        return switch (answer) {
            case Tokens.Known(Identity identity) -> identity;
            case Tokens.Refused refused -> throw problem(refused);
        };
    }

    public static ProblemException problem(Tokens.Refused refused) {
        ProblemCode code =
                switch (refused.reason()) {
                    case MALFORMED, UNKNOWN -> ProblemCode.INVALID_TOKEN;
                    case EXPIRED -> ProblemCode.EXPIRED_TOKEN;
                    case DISABLED -> ProblemCode.USER_DISABLED;
                    case NOT_CAUGHT_UP -> ProblemCode.NOT_LEADER;
                };
        return new ProblemException(Problem.of(code, "Authorization: " + refused.message()));
    }

    static String withoutPort(String host) {
        int bracket = host.indexOf(']');
        int colon = host.indexOf(':', Math.max(bracket, 0));
        return colon < 0 ? host : host.substring(0, colon);
    }

    /// {@return whether a request shows a token or certificate that counts}
    boolean knows(Request request) {
        try {
            identify(request, TokenScope.Kind.GATEWAY);
            return true;
        } catch (ProblemException unauthorized) {
            return isScheduler(request);
        }
    }

    private boolean isScheduler(Request request) {
        try {
            return scheduler(request).isPresent();
        } catch (ProblemException unauthorized) {
            return false;
        }
    }
}
