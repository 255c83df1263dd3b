package io.stoker.cli.verb;

import io.stoker.cli.config.AuthorityFiles;
import io.stoker.cli.config.LocalSignIn;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.config.TokenFiles;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Session;
import io.stoker.client.StokerClient;
import io.stoker.client.clusters.NamedCluster;
import io.stoker.client.clusters.RenewingTransport;
import io.stoker.client.wire.HttpWire;
import io.stoker.client.wire.ServerClient;
import io.stoker.client.wire.Transport;
import io.stoker.model.edge.Proxies;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the controllers that a verb asks, and the token that opens them.
public final class Servers {
    private Servers() {}

    /// {@return a client of the named cluster, or of the controllers in the settings}
    public static StokerClient client(Arguments arguments, Session session) {
        return ClusterOption.one(arguments, session)
                .map(cluster -> ClusterOption.client(cluster, session))
                .orElseGet(() -> fromSettings(arguments, session));
    }

    /// {@return a client of the controllers named by `--server`, `STOKER_SERVER` or the settings}
    public static StokerClient fromSettings(Arguments arguments, Session session) {
        Target target = target(arguments, session);
        Settings settings = target.settings();
        return client(uris(origin(settings), settings.text(Setting.SERVER)), target, session);
    }

    /// @param signedIn the token of a local sign-in, for the servers of these settings
    private record Target(Settings settings, Optional<String> signedIn) {
        Optional<TokenFiles.Found> token(Session session, URI server) {
            return signedIn.map(token -> new TokenFiles.Found(token, Optional.empty()))
                    .or(() -> TokenFiles.find(settings, session, server));
        }
    }

    /// A user without a token signs in at the controller on this machine, unless the settings name
    /// only others.
    private static Target target(Arguments arguments, Session session) {
        Settings settings = SettingsLoader.loadForClient(arguments, session);
        List<URI> named = uris(origin(settings), settings.text(Setting.SERVER));
        Optional<Path> socket = LocalSignIn.socket(settings, session);
        Optional<LocalSignIn> local =
                socket.filter(_ ->
                                named.stream()
                                        .allMatch(server ->
                                                TokenFiles.find(settings, session, server)
                                                        .isEmpty()))
                        .flatMap(path -> LocalSignIn.askOrRecall(path, session))
                        .filter(answer ->
                                settings.builtIn(Setting.SERVER)
                                        || named.contains(uri("signInSocket", answer.url())));
        if (local.isEmpty()) {
            return new Target(settings, Optional.empty());
        }
        LocalSignIn answer = local.get();
        if (answer.token().isEmpty()) {
            session.say("local sign-in " + answer.refusal());
        }
        return new Target(
                settings.with(
                                Setting.SERVER,
                                settings.builtIn(Setting.SERVER) || named.size() > 1
                                        ? answer.urls(socket.orElseThrow())
                                        : answer.url(),
                                "signInSocket")
                        .with(Setting.CA, answer.authority().toString(), "signInSocket"),
                answer.token());
    }

    /// {@return a client of these controllers}
    ///
    /// @param origin who names them, for complaints
    /// @param urls one or several, with commas between them
    public static StokerClient client(
            String origin, String urls, Settings settings, Session session) {
        return client(uris(origin, urls), new Target(settings, Optional.empty()), session);
    }

    private static StokerClient client(List<URI> uris, Target target, Session session) {
        Map<URI, Optional<String>> servers = new LinkedHashMap<>();
        for (URI server : uris) {
            servers.put(server, target.token(session, server).map(TokenFiles.Found::token));
        }
        boolean secure = servers.keySet().stream().anyMatch(one -> one.getScheme().equals("https"));
        Transport transport =
                HttpWire.keepingAlive(
                                secure
                                        ? AuthorityFiles.sockets(target.settings(), session)
                                        : Optional.empty())
                        .through(proxies(uris, session))
                        .withSockets(session.caller()::newSocket);
        if (target.signedIn().isPresent()) {
            // A shell or a wait may outlast the token.
            transport =
                    new RenewingTransport(
                            target.signedIn().get(),
                            transport,
                            (_, refused) ->
                                    LocalSignIn.socket(target.settings(), session)
                                            .flatMap(LocalSignIn::ask)
                                            .flatMap(LocalSignIn::token)
                                            .orElse(refused));
        }
        return new StokerClient(new ServerClient(servers, strict(transport), session::say));
    }

    /// A job reaches its own controllers directly, whatever proxy it has for the internet.
    public static Proxies proxies(Collection<URI> controllers, Session session) {
        String own = session.environment().getOrDefault("STOKER_API", "");
        return controllers.stream()
                        .anyMatch(one -> own.equals(one.toString()) || own.equals(one + "/"))
                ? Proxies.NONE
                : new Proxies(session.environment());
    }

    /// {@return a transport whose requests a controller refuses if it would ignore one of their
    /// query parameters, such as a filter that is newer than it}
    static Transport strict(Transport transport) {
        return (server, request) -> {
            Map<String, String> headers = new LinkedHashMap<>(request.headers());
            if (request.pathAndQuery().startsWith("/api/")) {
                headers.put("Prefer", "handling=strict");
            }
            return transport.send(
                    server,
                    new Transport.Request(
                            request.method(),
                            request.pathAndQuery(),
                            headers,
                            request.body(),
                            request.headerMillis(),
                            request.bodyMillis()));
        };
    }

    /// {@return the token for a controller}
    public static Optional<TokenFiles.Found> token(
            Arguments arguments, Session session, URI server) {
        Optional<NamedCluster> named = ClusterOption.one(arguments, session);
        return named.isPresent()
                ? named.get()
                        .token()
                        .map(token -> new TokenFiles.Found(token, named.get().tokenFile()))
                : target(arguments, session).token(session, server);
    }

    /// {@return the file by which the controllers are trusted}
    public static Optional<Path> authority(Arguments arguments, Session session) {
        return ClusterOption.one(arguments, session)
                .map(NamedCluster::ca)
                .orElseGet(
                        () -> AuthorityFiles.find(target(arguments, session).settings(), session));
    }

    /// {@return the first controller's address}
    public static URI uri(Arguments arguments, Session session) {
        Optional<NamedCluster> named = ClusterOption.one(arguments, session);
        if (named.isPresent()) {
            return named.get().controllers().getFirst();
        }

        Settings settings = target(arguments, session).settings();
        return uris(origin(settings), settings.text(Setting.SERVER)).getFirst();
    }

    private static String origin(Settings settings) {
        return "server (" + settings.value(Setting.SERVER).origin() + ")";
    }

    private static List<URI> uris(String origin, String urls) {
        return Arrays.stream(urls.split(",", -1)).map(url -> uri(origin, url.strip())).toList();
    }

    private static URI uri(String origin, String url) {
        String text = url.contains("://") ? url : "http://" + url;
        try {
            URI uri = new URI(text);
            boolean web = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            if (web && uri.getHost() != null) {
                return uri;
            }
        } catch (URISyntaxException notAUri) {
            // answered below
        }
        throw CliFailure.usage(
                "%s: expected a URL such as http://127.0.0.1:8000, found %s"
                        .formatted(origin, url));
    }
}
