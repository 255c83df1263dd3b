package io.stoker.cli.verb.cluster;

import io.stoker.api.access.CallerIdentity;
import io.stoker.api.access.OidcToken;
import io.stoker.cli.config.ClusterStore;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.Settings;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.attach.HiddenInput;
import io.stoker.client.Query;
import io.stoker.client.StokerClient;
import io.stoker.client.clusters.ClusterFile;
import io.stoker.client.clusters.NamedCluster;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.ServerClient;
import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker login`: checks a server, its authority and a token, and stores them as the default
/// cluster.
public final class LoginVerb extends NamedVerb {

    private static final int MAX_HOST_IN_NAME = 34;

    public LoginVerb() {
        super(
                "login",
                Group.CLUSTER,
                "Sign in with OpenID Connect or a token, and store the cluster's address and certificate.",
                List.of(
                        "stoker login https://head.example.org:8000 --ca ca.pem   # shows a code, or asks for a token",
                        "stoker login < new.token   # the default cluster again"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "[URL,...]", "The controllers. A token is read from standard input.");
        Options.text(spec, "FILE", "The cluster's CA certificate.", "--ca");
        Options.text(spec, "NAME", "Its name for --cluster; default its host and port.", "--name");
    }

    @Override
    public int run(Arguments arguments, Session session) throws IOException {
        var store = new ClusterStore(session);
        try {
            NamedCluster cluster = cluster(arguments, session, store.read());
            Optional<String> ca =
                    cluster.ca().map(file -> ClustersVerb.certificates(file.toString(), session));
            boolean terminal = HiddenInput.isTerminal(session);
            String piped = terminal ? "" : HiddenInput.read("token", session);
            Optional<OidcToken> issued =
                    piped.isBlank()
                            ? new DeviceLogin(
                                            client(cluster, Optional.empty(), session).oidc(),
                                            session)
                                    .run()
                            : Optional.empty();
            String token =
                    NamedCluster.token(
                            issued.isPresent()
                                    ? issued.get().token()
                                    : terminal ? HiddenInput.read("token", session) : piped);
            StokerClient client = client(cluster, Optional.of(token), session);
            CallerIdentity who = client.identity().value();
            List<URI> others = otherControllers(cluster, client);
            store.signIn(
                    cluster.name(),
                    Stream.concat(cluster.controllers().stream(), others.stream()).toList(),
                    token,
                    issued.map(OidcToken::refreshToken),
                    ca);
            session.out()
                    .printf(
                            "Signed in as %s (%s). The default cluster is %s.%n",
                            Objects.requireNonNullElse(who.user(), "anybody"),
                            who.role(),
                            cluster.name());
            issued.map(OidcToken::warning).ifPresent(text -> session.say("warning: " + text));
            others.forEach(url -> session.out().printf("Also stored its controller %s.%n", url));
            Settings settings = SettingsLoader.loadForClient(arguments, session);
            if (!settings.builtIn(Setting.SERVER)) {
                session.say(
                        "note: the server from %s overrides the default cluster; remove it, or add --cluster %s"
                                .formatted(
                                        settings.value(Setting.SERVER).origin(), cluster.name()));
            }
            return ExitCode.OK;
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /// Only with a CA file, which then decides who gets the token at those addresses too.
    private static List<URI> otherControllers(NamedCluster cluster, StokerClient client) {
        if (cluster.ca().isEmpty()) {
            return List.of();
        }
        try {
            var members =
                    client.controllers().list(Query.NONE, NamedCluster.MAX_CONTROLLERS).values();
            return members.stream()
                    .filter(_ -> members.size() > 1)
                    .flatMap(one -> NamedCluster.urls("https://" + one.spec().http()).stream())
                    .filter(url -> !cluster.controllers().contains(url))
                    .limit(NamedCluster.MAX_CONTROLLERS - cluster.controllers().size())
                    .toList();
        } catch (ClientException | IllegalArgumentException notListed) {
            return List.of(); // The given addresses work.
        }
    }

    private static StokerClient client(
            NamedCluster cluster, Optional<String> token, Session session) {
        Map<URI, Optional<String>> servers = new LinkedHashMap<>();
        cluster.controllers().forEach(url -> servers.put(url, token));
        return new StokerClient(
                new ServerClient(servers, ClusterOption.transport(cluster, session), session::say));
    }

    private static NamedCluster cluster(Arguments arguments, Session session, ClusterFile file) {
        List<URI> urls = urls(arguments, file);
        NamedCluster.requireEncrypted(urls);
        Optional<NamedCluster> known =
                arguments
                        .text("--name")
                        .or(file::defaultName)
                        .flatMap(file::find)
                        .filter(one -> one.controllers().getFirst().equals(urls.getFirst()))
                        .or(() ->
                                file.clusters().stream()
                                        .filter(one ->
                                                one.controllers()
                                                        .getFirst()
                                                        .equals(urls.getFirst()))
                                        .findFirst());
        return new NamedCluster(
                arguments
                        .text("--name")
                        .or(() -> known.map(NamedCluster::name))
                        .orElseGet(() -> name(urls.getFirst())),
                urls,
                Optional.empty(),
                arguments
                        .text("--ca")
                        .map(session::path)
                        .or(() -> known.flatMap(NamedCluster::ca))
                        .or(() ->
                                Optional.of(
                                                SettingsLoader.loadForClient(arguments, session)
                                                        .text(Setting.CA))
                                        .filter(path -> !path.isEmpty())
                                        .map(session::path)));
    }

    private static List<URI> urls(Arguments arguments, ClusterFile file) {
        List<String> words = arguments.positionals();
        if (words.size() == 1 && words.getFirst().contains("://")) {
            return NamedCluster.urls(words.getFirst());
        }
        // The words are not repeated, because one may be the token.
        return arguments
                .text("--name")
                .or(file::defaultName)
                .flatMap(file::find)
                .filter(_ -> words.isEmpty())
                .map(NamedCluster::controllers)
                .orElseThrow(() ->
                        CliFailure.usage(
                                "expected one URL, such as https://head.example.org:8000; the token is read from standard input"));
    }

    private static String name(URI url) {
        String host = url.getHost().replaceAll("[^a-z0-9]+", "-").replaceAll("^-|-$", "");
        return host.substring(0, Math.min(host.length(), MAX_HOST_IN_NAME))
                + (url.getPort() < 0 ? "" : "-" + url.getPort());
    }
}
