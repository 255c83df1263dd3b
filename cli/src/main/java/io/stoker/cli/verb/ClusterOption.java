package io.stoker.cli.verb;

import io.stoker.cli.config.ClusterStore;
import io.stoker.cli.config.Setting;
import io.stoker.cli.config.SettingsLoader;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Spans;
import io.stoker.client.StokerClient;
import io.stoker.client.clusters.ClusterFile;
import io.stoker.client.clusters.Clusters;
import io.stoker.client.clusters.NamedCluster;
import io.stoker.client.wire.ClientException;
import io.stoker.client.wire.HttpWire;
import io.stoker.client.wire.Transport;
import io.stoker.model.edge.Proxies;
import io.stoker.trust.ServerTrust;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import picocli.CommandLine.Model.CommandSpec;

/// Reads `--cluster` and `STOKER_CLUSTER`. A named cluster gets its own token and certificate, and
/// none from the environment, the settings or a local sign-in.
public final class ClusterOption {
    private static final String VARIABLE = "STOKER_CLUSTER";
    private static final long DEFAULT_TIMEOUT_MILLIS = 15_000;
    private static final long MAX_TIMEOUT_MILLIS = 3_600_000;

    private ClusterOption() {}

    /// Adds what a verb needs that takes `any` or `all`.
    public static void declareTimeout(CommandSpec spec, String word) {
        Options.text(
                spec,
                "TIME",
                "How long --cluster %s waits for the clusters' answers (default 15s)."
                        .formatted(word),
                "--cluster-timeout");
    }

    static Duration timeout(Arguments arguments) {
        String text = arguments.textOrNull("--cluster-timeout");
        try {
            long millis = text == null ? DEFAULT_TIMEOUT_MILLIS : Spans.millis(text);
            if (millis > 0 && millis <= MAX_TIMEOUT_MILLIS) {
                return Duration.ofMillis(millis);
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below.
        }
        throw CliFailure.usage(
                "--cluster-timeout: expected a time from 1ms to 1h, such as 30s, found " + text);
    }

    /// {@return the value of the flag, or of the variable unless `--server` overrides it}
    public static Optional<String> value(Arguments arguments, Session session) {
        if (arguments.has("--cluster") && arguments.has("--server")) {
            throw CliFailure.usage("expected --cluster or --server, found both");
        }
        if (arguments.has("--cluster") || arguments.has("--server")) {
            return arguments.text("--cluster");
        }
        String name = session.environment().getOrDefault(VARIABLE, "");
        if (!name.isEmpty() && !session.environment().getOrDefault("STOKER_SERVER", "").isEmpty()) {
            throw CliFailure.usage(
                    "expected STOKER_CLUSTER or STOKER_SERVER, found both; unset one");
        }
        return Optional.of(name).filter(text -> !text.isEmpty());
    }

    /// {@return the one cluster that a verb calls; empty when the settings name the controllers}
    public static Optional<NamedCluster> one(Arguments arguments, Session session) {
        Optional<String> name = value(arguments, session);
        if (name.isEmpty()
                && !SettingsLoader.loadForClient(arguments, session).builtIn(Setting.SERVER)) {
            return Optional.empty();
        }
        if (name.filter(word -> word.equals("any") || word.equals("all")).isPresent()) {
            throw CliFailure.usage(
                    "--cluster: expected the name of one cluster, found %s%n  any is for submit and run; all is for jobs, nodes, status and usage."
                            .formatted(name.get()));
        }
        ClusterFile file = new ClusterStore(session).read();
        Optional<NamedCluster> cluster =
                name.or(file::defaultName).map(one -> ClusterStore.require(file, one));
        cluster.ifPresent(_ -> refuseCa(arguments));
        return cluster;
    }

    /// {@return all named clusters, when `--cluster` has this value}
    static Optional<Clusters> several(String word, Arguments arguments, Session session) {
        if (value(arguments, session).filter(word::equals).isEmpty()) {
            return Optional.empty();
        }
        refuseCa(arguments);
        ClusterFile file = new ClusterStore(session).read();
        if (file.clusters().isEmpty()) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "--cluster %s: there are no named clusters; `stoker clusters add NAME URL` adds one"
                            .formatted(word));
        }
        return Optional.of(file.connect(cluster -> client(cluster, session)));
    }

    private static void refuseCa(Arguments arguments) {
        if (arguments.has("--ca")) {
            throw CliFailure.usage(
                    "--ca: a named cluster has its own certificate; give it to `stoker clusters add`, or use --server");
        }
    }

    static StokerClient client(NamedCluster cluster, Session session) {
        return cluster.client(transport(cluster, session), session::say);
    }

    /// {@return connections that trust the cluster's authority}
    public static Transport transport(NamedCluster cluster, Session session) {
        try {
            Optional<SSLSocketFactory> sockets =
                    cluster.ca().isPresent()
                            ? Optional.of(
                                    ServerTrust.context(cluster.ca().get()).getSocketFactory())
                            : Optional.empty();
            return Servers.strict(
                    new HttpWire(sockets)
                            .through(new Proxies(session.environment()))
                            .withSockets(session.caller()::newSocket));
        } catch (IOException unusable) {
            throw new ClientException(
                    ClientException.Kind.INVALID,
                    "ca of cluster %s: %s".formatted(cluster.name(), unusable.getMessage()));
        }
    }

    /// {@return one line on a cluster that failed}
    static String failure(String cluster, ClientException failed) {
        return "cluster %s %s: %s"
                .formatted(
                        cluster,
                        failed.kind().unanswered() ? "is unreachable" : "refused the request",
                        String.valueOf(failed.getMessage()).lines().findFirst().orElse(""));
    }
}
