package io.stoker.client.clusters;

import io.stoker.client.StokerClient;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import io.stoker.client.wire.Transport;
import io.stoker.spec.text.TextInput;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How to reach one cluster. Invalid values throw an [IllegalArgumentException].
///
/// @param controllers asked in this order
/// @param tokenFile holds the bearer token, which is sent to these controllers only
/// @param ca the certificate of the cluster's authority; empty for those that Java trusts
public record NamedCluster(
        String name, List<URI> controllers, Optional<Path> tokenFile, Optional<Path> ca) {
    public static final int MAX_CONTROLLERS = 16;
    private static final int MAX_TOKEN_BYTES = 64 << 10;
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    public NamedCluster {
        requireName(name);
        controllers = List.copyOf(controllers);
        if (controllers.isEmpty() || controllers.size() > MAX_CONTROLLERS) {
            throw new IllegalArgumentException(
                    "url: expected 1 to %d controllers, found %d"
                            .formatted(MAX_CONTROLLERS, controllers.size()));
        }
        if (tokenFile.isPresent()) {
            requireEncrypted(controllers);
        }
    }

    /// Refuses URLs to which a token must not be sent.
    public static void requireEncrypted(List<URI> controllers) {
        for (URI url : controllers) {
            if (!"https".equals(url.getScheme()) && !LOOPBACK.matcher(url.getHost()).matches()) {
                throw new IllegalArgumentException(
                        "url: expected https, found %s; a token never crosses a network unencrypted"
                                .formatted(url));
            }
        }
    }

    /// Refuses a name that is unfit for a file name or a command line.
    public static void requireName(String name) {
        if (name.equals("any") || name.equals("all")) {
            throw new IllegalArgumentException(
                    "name: %s is reserved for --cluster; choose another".formatted(name));
        }
        if (!name.matches("[a-z0-9][a-z0-9_-]{0,39}")) {
            throw new IllegalArgumentException(
                    "name: expected 1 to 40 lower-case letters, digits, - and _, such as eu-west, found "
                            + name);
        }
    }

    /// {@return the URLs in a text, which has commas between them}
    public static List<URI> urls(String text) {
        if (text.contains("@")) {
            // The value is not repeated, because it may hold a password.
            throw new IllegalArgumentException(
                    "url: expected no user or password in it; give a token file instead");
        }
        return Stream.of(text.split(",", -1)).map(url -> url(url.strip())).distinct().toList();
    }

    private static URI url(String text) {
        try {
            URI url = new URI(text.toLowerCase(Locale.ROOT).replaceFirst("/$", ""));
            if (url.toString().matches("https?://[^/?#]{1,260}")
                    && url.getHost() != null
                    && url.getPort() != 0
                    && url.getPort() <= 65_535) {
                return url;
            }
        } catch (URISyntaxException malformed) {
            // Reported below.
        }
        throw new IllegalArgumentException(
                "url: expected http or https, a host and a port, such as https://head.example.org:8000, found "
                        + (text.isEmpty() ? "nothing" : text));
    }

    /// {@return the URLs with commas between them}
    public String url() {
        return controllers.stream().map(URI::toString).collect(Collectors.joining(","));
    }

    /// {@return the token in a file's text} A message never repeats that text.
    public static String token(String text) {
        String token = text.strip();
        if (token.length() > MAX_TOKEN_BYTES || !token.matches("[!-~]+")) {
            throw new IllegalArgumentException(
                    "expected one token of at most 64 KiB on one line, without spaces");
        }
        return token;
    }

    /// {@return the token, read anew}
    ///
    /// @throws ClientException when its file is missing or damaged
    public Optional<String> token() {
        return tokenFile.map(file -> {
            try {
                return token(TextInput.read(file, MAX_TOKEN_BYTES));
            } catch (IOException | IllegalArgumentException unusable) {
                throw new ClientException(
                        ClientException.Kind.INVALID,
                        "token file %s: %s"
                                .formatted(
                                        file,
                                        Files.exists(file)
                                                ? unusable.getMessage()
                                                : "there is no such file"));
            }
        });
    }

    /// {@return a client with this cluster's token}
    ///
    /// @param transport decides which certificates are trusted; see [#ca]
    /// @param warnings is told when answers are stale
    public StokerClient client(Transport transport, Consumer<String> warnings) {
        Optional<String> token = token();
        Map<URI, Optional<String>> tokens = new LinkedHashMap<>();
        controllers.forEach(url -> tokens.put(url, token));
        Transport renewing =
                tokenFile
                        .filter(file -> Files.exists(refreshFile(file)))
                        .<Transport>map(file ->
                                new RenewingTransport(
                                        token.orElseThrow(),
                                        transport,
                                        new OidcRenewal(this, file, transport)))
                        .orElse(transport);
        return new StokerClient(new ServerClient(tokens, renewing, warnings));
    }

    /// {@return where `stoker login` keeps the refresh token that renews this token}
    public static Path refreshFile(Path tokenFile) {
        return tokenFile.resolveSibling(tokenFile.getFileName() + ".refresh");
    }
}
