package io.stoker.cli.verb.access;

import static io.stoker.cli.output.Listing.Column.left;

import io.stoker.api.access.Secret;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Cells;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.EachName;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.attach.HiddenInput;
import io.stoker.client.Query;
import io.stoker.client.Reply;
import io.stoker.client.Secrets;
import io.stoker.model.access.UserSecret;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker secret`: the values behind the job key `secrets`.
public final class SecretVerb {

    private SecretVerb() {}

    public static Verb verb() {
        return Verb.group(
                "secret",
                Verb.Group.JOBS,
                "Set, list and delete the secrets of your jobs.",
                List.of("stoker secret set hf", "stoker secret list"),
                SecretVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                Verb.of(
                        "set",
                        "Set a secret from standard input.",
                        List.of(
                                "stoker secret set hf   # asks for the value",
                                "stoker secret set deploy-key < key.pem"),
                        spec -> {
                            Options.words(spec, "NAME", "Its name in the job key `secrets`.");
                            declareUser(spec);
                            Options.outputAndServer(spec);
                        },
                        SecretVerb::set),
                Verb.of(
                        "list",
                        "List your secrets, without their values.",
                        List.of("stoker secret list"),
                        spec -> {
                            Options.names(spec);
                            declareUser(spec);
                            Options.outputAndServer(spec);
                        },
                        SecretVerb::list),
                Verb.of(
                        "delete",
                        "Delete secrets. Running workers keep their values.",
                        List.of("stoker secret delete hf"),
                        spec -> {
                            Options.words(spec, "NAME...", "Names of secrets.");
                            declareUser(spec);
                            Options.outputAndServer(spec);
                        },
                        SecretVerb::delete));
    }

    private static void declareUser(CommandSpec spec) {
        Options.text(spec, "USER", "Another user's, for cluster administrators.", "--user");
    }

    private static Secrets secrets(Arguments arguments, Session session) {
        return Servers.client(arguments, session)
                .secrets(
                        Query.NONE
                                .with("user", session.user())
                                .with("owner", arguments.textOrNull("--user")));
    }

    private static int set(Arguments arguments, Session session) throws IOException {
        List<String> words = arguments.positionals();
        // NAME=VALUE must reach neither a message nor the audit log.
        if (words.size() != 1 || !UserSecret.NAME.matcher(words.getFirst()).matches()) {
            throw CliFailure.usage(
                    "expected one name of at most 100 letters, digits and ._@-; the value is read from standard input");
        }
        Reply<Secret> secret =
                secrets(arguments, session)
                        .set(words.getFirst(), HiddenInput.read("value", session));
        Listing.report(
                arguments,
                session,
                secret.json(),
                "Set secret %s of %s.".formatted(secret.value().name(), secret.value().owner()));
        return ExitCode.OK;
    }

    private static int list(Arguments arguments, Session session) {
        new Listing<Secret>(
                        "secret",
                        Secret::name,
                        List.of(
                                left("NAME", Secret::name),
                                left("UPDATED", one -> Cells.time(one.updatedAt())),
                                left(
                                        "STATE",
                                        one -> one.usable() ? "ok" : "key lost; set it again")))
                .printNamed(arguments, session, secrets(arguments, session).list());
        return ExitCode.OK;
    }

    private static int delete(Arguments arguments, Session session) {
        List<String> names =
                arguments.names(
                        "secret", "expected the name of a secret; `stoker secret list` lists them");
        Secrets secrets = secrets(arguments, session);
        return EachName.run(
                "secret",
                names,
                session,
                name -> {
                    secrets.delete(name);
                    Listing.report(
                            arguments,
                            session,
                            Listing.done("delete", "secret/" + name),
                            "Deleted secret %s.".formatted(name));
                });
    }
}
