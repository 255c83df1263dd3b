package io.stoker.cli.config;

import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Session;
import io.stoker.trust.ServerTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;

/// Finds the certificate by which an `https` server is known: the one that a setting names, that of
/// this machine's own controller, that of the cluster its agent joined, or the user's `ca.pem`.
public final class AuthorityFiles {
    private AuthorityFiles() {}

    /// {@return the file, empty when there is none: then what Java believes counts}
    public static Optional<Path> find(Settings settings, Session session) {
        String named = settings.text(Setting.CA);
        if (!named.isEmpty()) {
            return Optional.of(session.path(named));
        }
        Path users = SettingsLoader.directory(session, "XDG_CONFIG_HOME", ".config");
        return List.of(
                        ofController(settings),
                        settings.dataDirectory().resolve("keys/node/ca.pem"),
                        users.resolve("ca.pem"))
                .stream()
                .filter(Files::isReadable)
                .findFirst();
    }

    /// {@return where a controller on this machine keeps its own}
    static Path ofController(Settings settings) {
        return settings.dataDirectory().resolve("ca/ca.pem");
    }

    /// {@return how connections to `https` servers are made; empty for Java's own way}
    public static Optional<SSLSocketFactory> sockets(Settings settings, Session session) {
        Optional<Path> found = find(settings, session);
        Optional<Path> ofJob =
                SettingsLoader.variable(session, "STOKER_API_CA")
                        .map(session::path)
                        .filter(_ ->
                                found.isEmpty()
                                        || settings.builtIn(Setting.CA)
                                                && settings.value(Setting.SERVER)
                                                        .origin()
                                                        .equals("STOKER_API"));
        return ofJob.or(() -> found)
                .map(file -> {
                    try {
                        return (ofJob.isPresent()
                                        ? ServerTrust.context(file, found)
                                        : ServerTrust.context(file))
                                .getSocketFactory();
                    } catch (IOException unusable) {
                        throw new CliFailure(
                                ExitCode.NOT_FOUND,
                                "ca (%s): %s"
                                        .formatted(
                                                settings.value(Setting.CA).origin(),
                                                unusable.getMessage() == null
                                                        ? unusable
                                                        : unusable.getMessage()));
                    }
                });
    }
}
