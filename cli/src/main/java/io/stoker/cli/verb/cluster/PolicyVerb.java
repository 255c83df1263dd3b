package io.stoker.cli.verb.cluster;

import io.stoker.cli.core.Arguments;
import io.stoker.cli.core.CliFailure;
import io.stoker.cli.core.ExitCode;
import io.stoker.cli.core.NamedVerb;
import io.stoker.cli.core.Options;
import io.stoker.cli.core.Session;
import io.stoker.cli.output.Listing;
import io.stoker.cli.verb.Servers;
import io.stoker.scheduler.network.Weights;
import io.stoker.spec.document.Quantities;
import io.stoker.spec.document.Suggestions;
import io.stoker.spec.json.Json;
import io.stoker.spec.text.WeightsFile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/// `stoker policy`: what the scheduler goes by, shown and changed while it runs. Which keys and
/// choices there are the controller says, so a new policy needs no word here.
public final class PolicyVerb extends NamedVerb {

    public PolicyVerb() {
        super(
                "policy",
                Group.NODES,
                "Show the scheduler's policies, or change them: KEY=VALUE.",
                List.of(
                        "stoker policy",
                        "stoker policy order=fair place=fgd",
                        "stoker policy backfill=easy preemption=priority",
                        "stoker policy order=learned backfill=easy weights=ours.weights"));
    }

    @Override
    public void declare(CommandSpec spec) {
        Options.words(spec, "KEY=VALUE...", "Policies to change; the others are kept.");
        Options.outputAndServer(spec);
    }

    @Override
    public int run(Arguments arguments, Session session) {
        var client = Servers.client(arguments, session);
        Json policy = client.policy().json();
        if (!arguments.positionals().isEmpty()) {
            policy =
                    client.changePolicy(
                                    changes(arguments.positionals(), policy.at("spec"), session)
                                            .members())
                            .json();
        }
        listing().print(session, Listing.format(arguments), policy, settings(policy));
        return ExitCode.OK;
    }

    private static Json.Obj changes(List<String> words, Json now, Session session) {
        Map<String, Json> changes = new LinkedHashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals < 1) {
                throw CliFailure.usage("expected KEY=VALUE such as order=fair, found " + word);
            }
            String key = word.substring(0, equals);
            List<String> keys = List.copyOf(now.fields().keySet());
            if (!keys.contains(key)) {
                throw CliFailure.usage(
                        "there is no policy \"%s\"%s; known are %s"
                                .formatted(
                                        key, Suggestions.hint(key, keys), String.join(", ", keys)));
            }
            String text = word.substring(equals + 1);
            changes.put(
                    key, key.equals("weights") ? weights(text, session) : value(text, now.at(key)));
        }
        return new Json.Obj(changes);
    }

    /// The controller gets the file's text, since it may run on another machine.
    private static Json weights(String name, Session session) {
        try {
            String text = WeightsFile.read(name, session::path, Weights::normalized);
            return Json.of(text.isEmpty() ? WeightsFile.BUILT_IN : text);
        } catch (IllegalArgumentException wrong) {
            throw CliFailure.usage(String.valueOf(wrong.getMessage()));
        }
    }

    /// A value in the type that the key has now; the controller says what is wrong with it.
    private static Json value(String text, Json now) {
        return switch (now) {
            case Json.Bool _ -> Quantities.truth(text).map(Json::of).orElse(Json.of(text));
            case Json.Num _ when text.matches("-?[0-9]{1,15}(\\.[0-9]{1,3})?") ->
                    new Json.Num(text);
            default -> Json.of(text);
        };
    }

    /// One setting a row: its key, its value, and what else it could be.
    private static List<Json> settings(Json policy) {
        return policy.at("spec").fields().entrySet().stream()
                .map(each ->
                        (Json)
                                new Json.Obj(
                                        Map.of(
                                                "key",
                                                Json.of(each.getKey()),
                                                "value",
                                                each.getValue(),
                                                "choices",
                                                policy.at("choices").at(each.getKey()))))
                .toList();
    }

    private static Listing<Json> listing() {
        return new Listing<>(
                "policy",
                each -> each.at("key").text() + "=" + each.at("value").text(),
                List.of(
                        Listing.Column.left("POLICY", each -> each.at("key").text()),
                        Listing.Column.left("VALUE", each -> each.at("value").text()),
                        Listing.Column.left(
                                "CHOICES",
                                each ->
                                        each.at("choices").items().stream()
                                                .map(Json::text)
                                                .collect(Collectors.joining(" ")))));
    }
}
