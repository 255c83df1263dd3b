package io.stoker.cli.verb.access;

import io.stoker.cli.config.SecretFile;
import io.stoker.cli.config.TokenFiles;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Columns;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.wire.ServerClient;
import io.stoker.spec.json.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker token`: who may use the cluster.
public final class TokenVerb implements Verb {

    private static final String PATH = "/api/v1/tokens";

    @Override
    public String name() {
        return "token";
    }

    @Override
    public String summary() {
        return "Let people and programs in: create, list, revoke and rotate tokens.";
    }

    @Override
    public List<String> examples() {
        return List.of(
                "stoker token create ada",
                "stoker token create ci --queue research --expires 30d --note 'nightly runs'",
                "stoker token list",
                "stoker token revoke 4f0c2a9e",
                "stoker token rotate");
    }

    @Override
    public Group group() {
        return Group.CLUSTER;
    }

    @Override
    public void declare(CommandSpec spec) {
        // its words are verbs of their own
    }

    @Override
    public int run(Arguments arguments, Session session) {
        return ExitCode.USAGE;
    }

    @Override
    public List<Verb> verbs() {
        return List.of(
                new Create(),
                new ListVerb(ListVerb.Kind.TOKENS, "list"),
                new Revoke(),
                new Rotate(),
                new Show());
    }

    private static Json.Obj wish(
            String user, String role, List<Json> queues, String note, String expires) {
        Map<String, Json> wish = new LinkedHashMap<>();
        wish.put("user", Json.of(user));
        wish.put("role", Json.of(role));
        wish.put("queues", new Json.Arr(queues));
        wish.put("note", Json.of(note));
        wish.put("expires", Json.of(expires));
        return new Json.Obj(wish);
    }

    /// `stoker token create`.
    private static final class Create implements Verb {
        @Override
        public String name() {
            return "create";
        }

        @Override
        public String summary() {
            return "Make a token for somebody and print it, this once.";
        }

        @Override
        public List<String> examples() {
            return List.of(
                    "stoker token create ada",
                    "stoker token create ada --role operator --queue research",
                    "stoker token create dashboard --role viewer --expires never > token");
        }

        @Override
        public Group group() {
            return Group.CLUSTER;
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.words(spec, "USER", "Whose name the holder's jobs bear.");
            Options.text(
                    spec,
                    "ROLE",
                    "viewer, submitter (default), operator or admin; each may do what those before it may.",
                    "--role");
            Options.texts(
                    spec,
                    "QUEUE",
                    "Only this queue and those below it; may be repeated. Default all.",
                    "--queue");
            Options.text(
                    spec,
                    "TIME",
                    "How long it lasts, such as 90d (default), or never.",
                    "--expires");
            Options.text(spec, "TEXT", "What it is for.", "--note");
            Options.output(spec);
            Options.server(spec);
        }

        @Override
        public int run(Arguments arguments, Session session) {
            Json made =
                    Servers.client(arguments, session)
                            .post(
                                    PATH,
                                    wish(
                                            arguments.only("user"),
                                            arguments.text("--role").orElse("submitter"),
                                            arguments.texts("--queue").stream()
                                                    .map(Json::of)
                                                    .toList(),
                                            arguments.text("--note").orElse(""),
                                            arguments.text("--expires").orElse("90d")));
            if (!Listing.format(arguments).forPeople()) {
                new Columns(session).tokens().print(session, Listing.format(arguments), made);
                return ExitCode.OK;
            }
            session.out().println(made.at("secret").text());
            session.say(
                    "token %s lets %s in as %s%s; it is not shown again."
                            .formatted(
                                    made.at("id").text(),
                                    made.at("user").text(),
                                    made.at("role").text(),
                                    made.at("expiresAt")
                                            .words()
                                            .map(end -> " until " + end)
                                            .orElse("")));
            session.say("  Its holder puts it into ~/.config/stoker/token (mode 0600).");
            return ExitCode.OK;
        }
    }

    /// `stoker token show`: for calls without the `stoker` command.
    private static final class Show implements Verb {
        @Override
        public String name() {
            return "show";
        }

        @Override
        public String summary() {
            return "Print the token that your command lines use, for curl and other programs.";
        }

        @Override
        public List<String> examples() {
            return List.of(
                    "curl -H \"Authorization: Bearer $(stoker token show)\" localhost:8000/metrics");
        }

        @Override
        public Group group() {
            return Group.CLUSTER;
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.server(spec);
        }

        @Override
        public int run(Arguments arguments, Session session) {
            URI server = Servers.uri(arguments, session);
            session.out()
                    .println(
                            Servers.token(arguments, session, server)
                                    .orElseThrow(() ->
                                            new CliFailure(
                                                    ExitCode.NOT_FOUND,
                                                    "there is no token for %s here"
                                                            .formatted(server)))
                                    .token());
            return ExitCode.OK;
        }
    }

    /// `stoker token revoke`.
    private static final class Revoke implements Verb {
        @Override
        public String name() {
            return "revoke";
        }

        @Override
        public String summary() {
            return "Make tokens worthless, from the next request on.";
        }

        @Override
        public List<String> examples() {
            return List.of("stoker token revoke 4f0c2a9e");
        }

        @Override
        public Group group() {
            return Group.CLUSTER;
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.words(spec, "ID...", "Ids, as `stoker token list` shows them.");
            Options.server(spec);
        }

        @Override
        public int run(Arguments arguments, Session session) {
            if (arguments.positionals().isEmpty()) {
                throw CliFailure.usage(
                        "expected the id of a token; `stoker token list` lists them");
            }
            ServerClient client = Servers.client(arguments, session);
            for (String id : arguments.positionals()) {
                client.call("DELETE", PATH + "/" + ServerClient.encode(id), "application/json", "");
                session.out().println("token " + id + " is revoked");
            }
            return ExitCode.OK;
        }
    }

    /// `stoker token rotate`: the new token is in its file before the old one is revoked.
    private static final class Rotate implements Verb {
        @Override
        public String name() {
            return "rotate";
        }

        @Override
        public String summary() {
            return "Replace the token in your token file by a new one with the same rights.";
        }

        @Override
        public List<String> examples() {
            return List.of("stoker token rotate");
        }

        @Override
        public Group group() {
            return Group.CLUSTER;
        }

        @Override
        public void declare(CommandSpec spec) {
            Options.server(spec);
        }

        @Override
        public int run(Arguments arguments, Session session) throws IOException {
            URI server = Servers.uri(arguments, session);
            Optional<Path> file =
                    Servers.token(arguments, session, server).flatMap(TokenFiles.Found::file);
            if (file.isEmpty()) {
                throw new CliFailure(
                        ExitCode.NOT_FOUND,
                        "there is no token file for %s to be rotated".formatted(server));
            }
            ServerClient client = Servers.client(arguments, session);
            Json who = client.get("/api/v1/identity");
            String old = who.at("token").text();
            Json before =
                    client.list(PATH, 10_000).items().stream()
                            .filter(one -> one.at("id").text().equals(old))
                            .findFirst()
                            .orElseThrow(() ->
                                    new CliFailure(
                                            ExitCode.NOT_FOUND,
                                            "%s takes everybody in; there is nothing to rotate"
                                                    .formatted(server)));
            Json made =
                    client.post(
                            PATH,
                            wish(
                                    before.at("user").text(),
                                    before.at("role").text(),
                                    before.at("queues").items(),
                                    before.at("note").text(),
                                    before.at("expiresAt").words().isPresent() ? "90d" : "never"));
            String secret = made.at("secret").text();
            SecretFile.write(file.get(), secret);
            client.withToken(secret).call("DELETE", PATH + "/" + old, "application/json", "");
            session.out()
                    .printf(
                            "token %s in %s takes the place of %s%n",
                            made.at("id").text(), file.get(), old);
            session.say(
                    "  Where other controllers have the old one, copy this file to their data directories.");
            return ExitCode.OK;
        }
    }
}
