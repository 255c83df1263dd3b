package io.stoker.cli.config;

import io.stoker.cli.core.Session;
import io.stoker.client.clusters.NamedCluster;
import io.stoker.trust.Authority;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The files that decide which controller a verb asks, with which token and certificate.
public final class ClientFiles {
    private ClientFiles() {}

    /// {@return all but `./stoker.yaml`, whether they exist or not}
    public static List<Path> of(
            Settings settings, Optional<NamedCluster> cluster, URI server, Session session) {
        Path users = SettingsLoader.directory(session, "XDG_CONFIG_HOME", ".config");
        List<Path> files = new ArrayList<>();
        Stream.of("config.yaml", "clusters.yaml", "token", "ca.pem")
                .map(users::resolve)
                .forEach(files::add);
        Stream.of("token", "ca/ca.pem", "keys/node/ca.pem")
                .map(settings.dataDirectory()::resolve)
                .forEach(files::add);
        files.add(TokenFiles.noteOf(session, server.getPort()));
        SettingsLoader.variable(session, "STOKER_CONFIG").map(session::path).ifPresent(files::add);
        Optional<Path> socket = LocalSignIn.socket(settings, session);
        socket.ifPresent(files::add);
        Stream.of(
                        AuthorityFiles.find(settings, session),
                        cluster.flatMap(NamedCluster::ca),
                        socket.map(LocalSignIn::authority),
                        SettingsLoader.variable(session, "STOKER_API_CA").map(session::path))
                .flatMap(Optional::stream)
                .forEach(ca -> files.addAll(List.of(ca, ca.resolveSibling(Authority.REVOKED))));
        return files;
    }
}
