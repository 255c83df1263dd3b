package io.stoker.cli.verb.access;

import static io.stoker.cli.output.Listing.Column.left;

import io.stoker.api.access.ModelKey;
import io.stoker.api.access.NewToken;
import io.stoker.api.access.Token;
import io.stoker.api.access.TokenRequest;
import io.stoker.cli.config.SecretFile;
import io.stoker.cli.config.TokenFiles;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ClusterOption;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.client.Query;
import io.stoker.client.RecordJson;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import io.stoker.client.clusters.NamedCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// `stoker token`: who may use the cluster.
public final class TokenVerb {

    private TokenVerb() {}

    public static Verb verb() {
        return Verb.group(
                "token",
                Verb.Group.CLUSTER,
                "Create, list, delete and rotate access tokens.",
                List.of(
                        "stoker token create ada",
                        "stoker token create ci --queue research --expires 30d --note 'nightly runs'",
                        "stoker token list",
                        "stoker token delete 4f0c2a9e",
                        "stoker token rotate"),
                TokenVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                createVerb(),
                new ListVerb<>(
                        "list",
                        "List tokens: all for administrators, else your own.",
                        List.of("stoker token list", "stoker token list -o json"),
                        (client, filters, max) -> client.tokens().list(filters, max),
                        _ -> listing(),
                        ListVerb.Filter.NAMES),
                revokeVerb(),
                rotateVerb(),
                RecoverTokenVerb.verb(),
                ResumeTokensVerb.verb(),
                showVerb());
    }

    private static Listing<Token> listing() {
        return new Listing<>(
                "token",
                Token::id,
                List.of(
                        left("TOKEN", Token::id),
                        left("USER", Token::user),
                        left("ROLE", Token::role),
                        left(
                                "QUEUES",
                                one ->
                                        one.queues().isEmpty()
                                                ? "all"
                                                : String.join(",", one.queues())),
                        left(
                                "EXPIRES",
                                one ->
                                        one.expired()
                                                ? "expired"
                                                : Objects.toString(one.expiresAt(), "never")),
                        left("USED", Token::usedAt),
                        left("NOTE", Token::note),
                        left("CREATED", Token::createdAt).onlyWide()));
    }

    private static Verb createVerb() {
        return Verb.of(
                "create",
                "Create a token for a user. It is printed only once.",
                List.of(
                        "stoker token create ada",
                        "stoker token create ada --role operator --queue research",
                        "stoker token create dashboard --role viewer --expires never > token"),
                spec -> {
                    Options.words(spec, "USER", "User that the token's jobs belong to.");
                    Options.text(
                            spec,
                            "ROLE",
                            "viewer, submitter (default), operator or admin; each role includes the ones before it. Or gateway, which only runs `stoker gateway`.",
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
                    Options.text(spec, "TEXT", "Description of the token.", "--note");
                    Options.outputAndServer(spec);
                },
                TokenVerb::create);
    }

    private static int create(Arguments arguments, Session session) {
        TokenRequest request =
                new TokenRequest(
                        arguments.only("user"),
                        arguments.text("--role").orElse("submitter"),
                        arguments.texts("--queue"),
                        arguments.text("--note").orElse(""),
                        arguments.text("--expires").orElse("90d"));
        Reply<NewToken> reply = Servers.client(arguments, session).tokens().create(request);
        if (!Listing.format(arguments).forPeople()) {
            listing()
                    .printOne(
                            session,
                            Listing.format(arguments),
                            reply.json(),
                            RecordJson.read(reply.json(), Token.class));
            return ExitCode.OK;
        }
        NewToken made = reply.value();
        session.out().println(made.secret());
        session.say(
                "created token %s for %s with role %s%s; it is not shown again."
                        .formatted(
                                made.id(),
                                made.user(),
                                made.role(),
                                made.expiresAt() == null
                                        ? ""
                                        : ", valid until " + made.expiresAt()));
        session.say(
                made.role().equals("gateway")
                        ? "  Save it in the file that the gateway's STOKER_TOKEN_FILE names (mode 0600)."
                        : "  The user passes it to `stoker login URL`, or saves it in ~/.config/stoker/token (mode 0600).");
        return ExitCode.OK;
    }

    private static Verb showVerb() {
        return Verb.of(
                "show",
                "Print the token that your command lines use, for curl and other programs.",
                List.of(
                        "curl -H \"Authorization: Bearer $(stoker token show)\" localhost:8000/metrics"),
                Options::server,
                TokenVerb::show);
    }

    /// `stoker token show`: for calls without the `stoker` command.
    private static int show(Arguments arguments, Session session) {
        URI server = Servers.uri(arguments, session);
        // A call renews a token that has expired.
        ClusterOption.one(arguments, session)
                .flatMap(NamedCluster::tokenFile)
                .filter(file -> Files.exists(NamedCluster.refreshFile(file)))
                .ifPresent(_ -> Servers.client(arguments, session).identity());
        session.out()
                .println(
                        Servers.token(arguments, session, server)
                                .orElseThrow(() ->
                                        new CliFailure(
                                                ExitCode.NOT_FOUND,
                                                "there is no token for %s here".formatted(server)))
                                .token());
        return ExitCode.OK;
    }

    private static Verb revokeVerb() {
        return Verb.of(
                "delete",
                "Revoke tokens and the keys that they made, with immediate effect.",
                List.of("stoker token delete 4f0c2a9e"),
                spec -> {
                    Options.words(spec, "ID...", "Ids, as `stoker token list` shows them.");
                    Options.outputAndServer(spec);
                },
                TokenVerb::revoke);
    }

    private static int revoke(Arguments arguments, Session session) {
        if (arguments.positionals().isEmpty()) {
            throw CliFailure.usage("expected the id of a token; `stoker token list` lists them");
        }
        StokerClient client = Servers.client(arguments, session);
        for (String id : arguments.names("token")) {
            List<String> keys = keysMadeBy(id, client);
            client.tokens().revoke(id);
            Listing.report(
                    arguments,
                    session,
                    Listing.done("delete", "token/" + id),
                    "token " + id + " is revoked");
            keys.forEach(key -> session.say("  So is its key " + key + "."));
        }
        return ExitCode.OK;
    }

    private static List<String> keysMadeBy(String token, StokerClient client) {
        return client.keys().list(Query.NONE, Integer.MAX_VALUE).values().stream()
                .filter(key -> token.equals(key.madeBy()))
                .map(ModelKey::id)
                .toList();
    }

    private static Verb rotateVerb() {
        return Verb.of(
                "rotate",
                "Replace the token in your token file by a new one with the same rights and keys.",
                List.of("stoker token rotate"),
                Options::server,
                TokenVerb::rotate);
    }

    /// `stoker token rotate`: the new token is in its file before the old one is revoked.
    private static int rotate(Arguments arguments, Session session) throws IOException {
        URI server = Servers.uri(arguments, session);
        Optional<Path> file =
                Servers.token(arguments, session, server).flatMap(TokenFiles.Found::file);
        if (file.isEmpty()) {
            throw new CliFailure(
                    ExitCode.NOT_FOUND,
                    "there is no token file for %s to rotate; `stoker token recover` replaces a lost one"
                            .formatted(server));
        }
        StokerClient client = Servers.client(arguments, session);
        String old = Cells.text(client.identity().value().token());
        Token before =
                client.tokens().list(Query.NONE, 10_000).values().stream()
                        .filter(one -> one.id().equals(old))
                        .findFirst()
                        .orElseThrow(() ->
                                new CliFailure(
                                        ExitCode.NOT_FOUND,
                                        "%s does not require a token; there is nothing to rotate"
                                                .formatted(server)));
        NewToken made =
                client.tokens()
                        .create(
                                new TokenRequest(
                                        before.user(),
                                        before.role(),
                                        before.queues(),
                                        before.note(),
                                        before.expiresAt() == null ? "never" : "90d"))
                        .value();
        String secret = made.secret();
        SecretFile.write(file.get(), secret);
        var renewed = new StokerClient(client.connection().withToken(secret));
        List<String> keys = keysMadeBy(old, renewed);
        if (keys.isEmpty()) {
            renewed.tokens().revoke(old);
        } else {
            renewed.tokens().revokeKeepingKeys(old);
        }
        session.out().printf("token %s in %s replaces %s%n", made.id(), file.get(), old);
        if (!keys.isEmpty()) {
            session.say(
                    "  Its keys stay valid: %s. After a theft, revoke those that are not yours."
                            .formatted(String.join(", ", keys)));
        }
        session.say(
                "  Where other controllers have the old one, copy this file to their data directories.");
        return ExitCode.OK;
    }
}
