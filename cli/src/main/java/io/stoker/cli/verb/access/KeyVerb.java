package io.stoker.cli.verb.access;

import static io.stoker.cli.output.Listing.Column.left;
import static io.stoker.cli.output.Listing.Column.right;

import io.stoker.api.access.ModelKey;
import io.stoker.api.access.ModelKeyChange;
import io.stoker.api.access.ModelKeyRequest;
import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.OutputFormat;
import io.stoker.cli.core.Session;
import io.stoker.cli.core.Verb;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.ListVerb;
import io.stoker.cli.verb.Servers;
import io.stoker.cli.verb.service.ServiceCalls;
import io.stoker.client.Reply;
import io.stoker.client.StokerClient;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker key`: who may call which models.
public final class KeyVerb {
    private static final String EXAMPLE =
            "stoker key create --model chat --rate 100/minute --tokens 5M/day";

    private KeyVerb() {}

    public static Verb verb() {
        return Verb.group(
                "key",
                Verb.Group.CLUSTER,
                "Create, list, update and delete keys that only call models.",
                List.of(EXAMPLE, "stoker key list", "stoker key delete 4f0c2a9e"),
                KeyVerb::verbs);
    }

    private static List<Verb> verbs() {
        return List.of(
                Verb.of(
                        "create",
                        "Create a key. It is printed only once.",
                        List.of(EXAMPLE),
                        KeyVerb::declare,
                        KeyVerb::create),
                new ListVerb<>(
                        "list",
                        "List keys: all for administrators, else your own.",
                        List.of("stoker key list"),
                        (client, filters, max) -> client.keys().list(filters, max),
                        _ -> listing(),
                        ListVerb.Filter.NAMES),
                Verb.of(
                        "update",
                        "Change the limits of a key; the value none removes one.",
                        List.of("stoker key update 4f0c2a9e --tokens 10M/day --rate none"),
                        spec -> {
                            Options.words(spec, "ID", "As `stoker key list` shows it.");
                            declareLimits(spec);
                            Options.outputAndServer(spec);
                        },
                        KeyVerb::update),
                Verb.of(
                        "delete",
                        "Revoke keys, with immediate effect.",
                        List.of("stoker key delete 4f0c2a9e"),
                        spec -> {
                            Options.words(spec, "ID...", "Ids, as `stoker key list` shows them.");
                            Options.outputAndServer(spec);
                        },
                        KeyVerb::revoke));
    }

    private static void declare(CommandSpec spec) {
        Options.texts(
                spec,
                "NAME",
                "A model, or a service with all its models; may be repeated.",
                "--model");
        Options.text(spec, "USER", "Whose key it is; default you. For administrators.", "--user");
        declareLimits(spec);
        Options.text(
                spec, "TIME", "How long it lasts, such as 90d (default), or never.", "--expires");
        Options.text(spec, "TEXT", "Description of the key.", "--note");
        Options.outputAndServer(spec);
    }

    private static int create(Arguments arguments, Session session) {
        if (arguments.texts("--model").isEmpty()) {
            throw CliFailure.usage(
                    "--model: expected a model or a service, found none; `stoker services` lists them");
        }
        String maxOpen = arguments.textOrNull("--max-open");
        if (maxOpen != null && !maxOpen.matches("\\d{1,9}")) {
            throw CliFailure.usage("--max-open: expected a number such as 8, found " + maxOpen);
        }
        OutputFormat format = Listing.format(arguments);
        var request =
                new ModelKeyRequest(
                        arguments.texts("--model"),
                        arguments.textOrNull("--user"),
                        arguments.textOrNull("--rate"),
                        maxOpen == null ? null : Integer.valueOf(maxOpen),
                        arguments.textOrNull("--tokens"),
                        arguments.textOrNull("--note"),
                        arguments.textOrNull("--expires"));
        Reply<ModelKey> reply = Servers.client(arguments, session).keys().create(request);
        ModelKey key = reply.value();
        if (format.forPeople()) {
            session.out().println(key.secret());
            session.say(
                    "created key %s for %s%s; it is not shown again."
                            .formatted(
                                    key.id(),
                                    key.user(),
                                    key.expiresAt() == null
                                            ? ""
                                            : ", valid until " + key.expiresAt()));
            session.say(new ServiceCalls(arguments, session).ofKey());
        } else {
            listing().printOne(session, format, reply.json(), key);
        }
        return ExitCode.OK;
    }

    private static void declareLimits(CommandSpec spec) {
        Options.text(
                spec, "RATE", "Requests a second, minute or hour, such as 100/minute.", "--rate");
        Options.text(spec, "N", "Requests that may be open at once.", "--max-open");
        Options.text(
                spec,
                "BUDGET",
                "Tokens in total, or a minute, hour, day or month, such as 5M/day.",
                "--tokens");
    }

    private static int update(Arguments arguments, Session session) {
        var change =
                new ModelKeyChange(
                        arguments.textOrNull("--rate"),
                        arguments.textOrNull("--max-open"),
                        arguments.textOrNull("--tokens"));
        if (arguments.positionals().size() != 1
                || change.equals(new ModelKeyChange(null, null, null))) {
            throw CliFailure.usage(
                    "expected the id of one key, and --tokens, --rate or --max-open; `stoker key list` lists the ids");
        }
        OutputFormat format = Listing.format(arguments);
        Reply<ModelKey> reply =
                Servers.client(arguments, session)
                        .keys()
                        .update(arguments.names("key").getFirst(), change);
        listing().printOne(session, format, reply.json(), reply.value());
        return ExitCode.OK;
    }

    private static int revoke(Arguments arguments, Session session) {
        if (arguments.positionals().isEmpty()) {
            throw CliFailure.usage("expected the id of a key; `stoker key list` lists them");
        }
        StokerClient client = Servers.client(arguments, session);
        for (String id : arguments.names("key")) {
            client.keys().revoke(id);
            Listing.report(
                    arguments,
                    session,
                    Listing.done("delete", "key/" + id),
                    "key " + id + " is revoked");
        }
        return ExitCode.OK;
    }

    private static Listing<ModelKey> listing() {
        return new Listing<>(
                "key",
                ModelKey::id,
                List.of(
                        left("KEY", ModelKey::id),
                        left("USER", ModelKey::user),
                        left("MODELS", key -> String.join(",", key.models())),
                        right("RATE", KeyVerb::rate),
                        right("OPEN", key -> key.maxOpen() == 0 ? "" : key.maxOpen()),
                        right(
                                "TOKENS",
                                key -> key.tokens() == 0 ? "" : key.tokens() + "/" + key.period()),
                        right("USED", ModelKey::usedTokens),
                        left(
                                "EXPIRES",
                                key ->
                                        key.expired()
                                                ? "expired"
                                                : Objects.toString(key.expiresAt(), "never")),
                        left("NOTE", ModelKey::note)));
    }

    private static String rate(ModelKey key) {
        if (key.requestsPerSecond() == 0) {
            return "";
        }
        long hourly = Math.max(1, Math.round(key.requestsPerSecond() * 3_600));
        return hourly % 3_600 == 0
                ? hourly / 3_600 + "/second"
                : hourly % 60 == 0 ? hourly / 60 + "/minute" : hourly + "/hour";
    }
}
