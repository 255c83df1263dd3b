package io.stoker.cli.verb;

import io.stoker.cli.config.AuthorityFiles;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.config.TokenFiles;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.Session;
import io.stoker.client.StokerClient;
import io.stoker.client.wire.HttpWire;
import io.stoker.client.wire.ServerClient;
import io.stoker.client.wire.Transport;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the controllers that a verb asks, and the token that opens them.
public final class Servers {
    private Servers() {}

    /// {@return a client of the controllers named by `--server`, `STOKER_SERVER` or the settings}
    public static StokerClient client(Arguments arguments, Session session) {
        Settings settings = SettingsLoader.loadForClient(arguments, session);
        return client(origin(settings), settings.text(Setting.SERVER), settings, session);
    }

    /// {@return a client of these controllers}
    ///
    /// @param origin who names them, for complaints
    /// @param urls one or several, with commas between them
    public static StokerClient client(
            String origin, String urls, Settings settings, Session session) {
        Map<URI, Optional<String>> servers = new LinkedHashMap<>();
        for (URI server : uris(origin, urls)) {
            servers.put(
                    server,
                    TokenFiles.find(settings, session, server).map(TokenFiles.Found::token));
        }
        boolean secure = servers.keySet().stream().anyMatch(one -> one.getScheme().equals("https"));
        Transport transport =
                new HttpWire(secure ? AuthorityFiles.sockets(settings, session) : Optional.empty());
        return new StokerClient(new ServerClient(servers, transport, session::say));
    }

    /// {@return the token for a controller}
    public static Optional<TokenFiles.Found> token(
            Arguments arguments, Session session, URI server) {
        return TokenFiles.find(SettingsLoader.loadForClient(arguments, session), session, server);
    }

    /// {@return the first controller's address}
    public static URI uri(Arguments arguments, Session session) {
        Settings settings = SettingsLoader.loadForClient(arguments, session);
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
