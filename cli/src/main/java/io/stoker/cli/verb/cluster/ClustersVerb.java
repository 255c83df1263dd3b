package io.stoker.cli.verb.cluster;

import static io.stoker.cli.output.Listing.Column.left;

import io.stoker.cli.config.ClusterStore;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.client.Items;
import io.stoker.client.clusters.ClusterFile;
import io.stoker.client.clusters.NamedCluster;
import io.stoker.spec.json.Json;
import io.stoker.spec.text.TextInput;
import io.stoker.trust.ServerTrust;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `stoker clusters`: the names that `--cluster` takes.
public final class ClustersVerb {
    private static final int MAX_FILE_BYTES = 1 << 20;

    private ClustersVerb() {}

    public static Verb verb() {
        return Verb.group(
                "clusters",
                Verb.Group.TOOLS,
                "Name clusters for --cluster NAME, any and all.",
                List.of(
                        "stoker clusters add east https://east.example.org:8000 --token-file east.token --ca east.pem",
                        "stoker clusters list",
                        "stoker submit job.yaml --cluster any",
                        "stoker jobs --cluster all"),
                ClustersVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                Verb.of(
                        "add",
                        "Name a cluster, and keep copies of its token and certificate.",
                        List.of(
                                "stoker clusters add east https://east.example.org:8000 --token-file east.token --ca east.pem",
                                "stoker token show | stoker clusters add local http://127.0.0.1:8000 --token-file - --default"),
                        spec -> {
                            Options.words(
                                    spec, "NAME URL,...", "Cluster name and controller URLs.");
                            Options.text(
                                    spec,
                                    "FILE",
                                    "File with the cluster's token; - reads standard input.",
                                    "--token-file");
                            Options.text(spec, "FILE", "The cluster's CA certificate.", "--ca");
                            Options.flag(spec, "Make it the default.", "--default");
                        },
                        ClustersVerb::add),
                Verb.of(
                        "list",
                        "List the named clusters.",
                        List.of("stoker clusters list"),
                        spec -> {
                            Options.names(spec);
                            Options.output(spec);
                        },
                        ClustersVerb::list),
                Verb.of(
                        "delete",
                        "Forget a cluster, and delete the copies of its token and certificate.",
                        List.of("stoker clusters delete east"),
                        spec -> Options.words(spec, "NAME", "The cluster."),
                        ClustersVerb::remove),
                Verb.of(
                        "default",
                        "Choose the cluster for commands that name neither a cluster nor a server.",
                        List.of("stoker clusters default east", "stoker clusters default --none"),
                        spec -> {
                            Options.words(spec, "[NAME]", "The cluster.");
                            Options.flag(spec, "Clear the default cluster.", "--none");
                        },
                        ClustersVerb::setDefault));
    }

    private static int add(Arguments arguments, Session session) throws IOException {
        List<String> words = arguments.positionals();
        if (words.size() != 2) {
            throw CliFailure.usage(
                    "expected a name and a URL, such as `stoker clusters add east https://east.example.org:8000`");
        }
        try {
            new ClusterStore(session)
                    .add(
                            words.getFirst(),
                            NamedCluster.urls(words.getLast()),
                            arguments.text("--token-file").map(name -> token(name, session)),
                            arguments.text("--ca").map(name -> certificates(name, session)),
                            arguments.has("--default"));
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
        session.out()
                .printf(
                        "Added cluster %1$s. Try it: stoker status --cluster %1$s%n",
                        words.getFirst());
        if (!arguments.has("--token-file")) {
            session.say(
                    "note: it has no token, and STOKER_TOKEN is never sent to a named cluster; --token-file gives it one");
        }
        return ExitCode.OK;
    }

    private static String token(String name, Session session) {
        try {
            return NamedCluster.token(
                    name.equals("-")
                            ? TextInput.decode(session.in().readNBytes(MAX_FILE_BYTES))
                            : TextInput.read(session.path(name), MAX_FILE_BYTES));
        } catch (NoSuchFileException absent) {
            // The value is not repeated, because it may be the token itself.
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "--token-file: there is no such file; - reads the token from standard input");
        } catch (IOException | IllegalArgumentException unusable) {
            throw CliFailure.usage("--token-file %s: %s".formatted(name, unusable.getMessage()));
        }
    }

    static String certificates(String name, Session session) {
        try {
            ServerTrust.context(session.path(name));
            return TextInput.read(session.path(name), MAX_FILE_BYTES).strip();
        } catch (IOException unusable) {
            throw CliFailure.usage(
                    "--ca: %s%n  `stoker certs export-ca` prints it on the controller."
                            .formatted(unusable.getMessage()));
        }
    }

    private static int list(Arguments arguments, Session session) {
        ClusterFile file = new ClusterStore(session).read();
        OutputFormat format = Listing.format(arguments);
        if (file.clusters().isEmpty() && format.forPeople() && arguments.positionals().isEmpty()) {
            session.say("There are no named clusters. `stoker clusters add NAME URL` adds one.");
            return ExitCode.OK;
        }
        List<Json> rows = file.clusters().stream().map(cluster -> row(cluster, file)).toList();
        new Listing<Json>(
                        "cluster",
                        row -> row.at("name").text(),
                        List.of(
                                left("NAME", row -> row.at("name").text()),
                                left("DEFAULT", row -> row.at("default").truth() ? "yes" : ""),
                                left("URL", row -> row.at("url").text()),
                                left("TOKEN", row -> row.at("tokenFile").absent() ? "" : "yes"),
                                left("CA", row -> row.at("ca").absent() ? "" : "yes")))
                .printNamed(
                        arguments,
                        session,
                        new Items<>(rows, new Json.Obj(Map.of("items", new Json.Arr(rows)))));
        return ExitCode.OK;
    }

    private static Json row(NamedCluster cluster, ClusterFile file) {
        Map<String, Json> fields = new LinkedHashMap<>();
        fields.put("name", Json.of(cluster.name()));
        fields.put("default", Json.of(file.defaultName().equals(Optional.of(cluster.name()))));
        fields.put("url", Json.of(cluster.url()));
        cluster.tokenFile().ifPresent(path -> fields.put("tokenFile", Json.of(path.toString())));
        cluster.ca().ifPresent(path -> fields.put("ca", Json.of(path.toString())));
        return new Json.Obj(fields);
    }

    private static int remove(Arguments arguments, Session session) throws IOException {
        String name = arguments.only("cluster");
        new ClusterStore(session).remove(name);
        session.out()
                .println(
                        "Removed cluster "
                                + name
                                + ". Its jobs keep running, and its token is not revoked.");
        return ExitCode.OK;
    }

    private static int setDefault(Arguments arguments, Session session) throws IOException {
        if (arguments.has("--none") && !arguments.positionals().isEmpty()) {
            throw CliFailure.usage("expected a name or --none, found both");
        }
        Optional<String> name =
                arguments.has("--none") ? Optional.empty() : Optional.of(arguments.only("cluster"));
        new ClusterStore(session).setDefault(name);
        session.out()
                .println(
                        name.map(one -> "The default cluster is " + one + ".")
                                .orElse("There is no default cluster."));
        return ExitCode.OK;
    }
}
